package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.client.SharedCache;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.PriorityOrdered;

/// Spring's interceptor for the cache annotations, which also tells [QuorateCacheManager] for which
/// annotation it asks. `CacheManager.getCache` has no parameter for that, and the application may
/// put its own resolvers and decorators in between. So a thread-local variable carries it.
@SuppressWarnings("serial")
final class BindingInterceptor extends CacheInterceptor {
  private static final ThreadLocal<@Nullable AnnotatedCall> CALL = new ThreadLocal<>();
  private static final ThreadLocal<AnnotatedCall.@Nullable Use> USE = new ThreadLocal<>();

  private final Map<Method, Boolean> isAsync = new ConcurrentHashMap<>();

  /// Replaces Spring's own interceptor. A subclass of the application stays.
  static final class Installer implements BeanPostProcessor, BeanFactoryAware, PriorityOrdered {
    private @Nullable BeanFactory beans;

    @Override
    public void setBeanFactory(BeanFactory factory) {
      beans = factory;
    }

    @Override
    public int getOrder() {
      return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (CacheTransaction.IS_POSSIBLE) {
        ThreadTransactions.listenTo(bean);
      }
      return bean.getClass() == CacheInterceptor.class && beans != null
          ? new BindingInterceptor((CacheInterceptor) bean, beans)
          : bean;
    }
  }

  @SuppressWarnings("NullAway") // the supplier of a resolver may return null
  private BindingInterceptor(CacheInterceptor original, BeanFactory beans) {
    configure(
        original::getErrorHandler, original::getKeyGenerator, original::getCacheResolver, null);
    setCacheOperationSource(original.getCacheOperationSource());
    setBeanFactory(beans);
  }

  /// The annotation whose caches this thread is resolving; null if there is none.
  static AnnotatedCall.@Nullable Use currentUse() {
    return USE.get();
  }

  @Override
  protected @Nullable Object execute(
      CacheOperationInvoker invoker, Object target, Method method, Object[] arguments) {
    boolean mayBlock = !isAsync.computeIfAbsent(method, BindingInterceptor::returnsLater);
    var call = new AnnotatedCall(mayBlock, this::getErrorHandler);
    var following = followingCommits(invoker, call, target, method, arguments);
    return call.delayed(
        with(CALL, call, () -> super.execute(following, target, method, arguments)));
  }

  /// Returns an invoker that evicts the keys of a method's evictions and puts before its commits.
  private CacheOperationInvoker followingCommits(
      CacheOperationInvoker invoker,
      AnnotatedCall call,
      Object target,
      Method method,
      Object[] arguments) {
    var bean = AopProxyUtils.ultimateTargetClass(target);
    var all = requireNonNull(getCacheOperationSource()).getCacheOperations(method, bean);
    if (!CacheTransaction.IS_POSSIBLE || all == null) {
      return invoker;
    }
    var changes = all.stream().filter(each -> !(each instanceof CacheableOperation)).toList();
    Consumer<CacheTransaction> evictions =
        transaction -> {
          call.onCommit();
          for (var each : changes) {
            CacheTransaction.logFailure(() ->
                new EarlyContext(getCacheOperationMetadata(each, method, bean), arguments, target)
                    .evict(transaction));
          }
        };
    return () -> {
      var result = ThreadTransactions.invoke(invoker, call, evictions);
      var adapter =
          result == null || changes.isEmpty() ? null : Publishers.adapterOf(result.getClass());
      return result != null && adapter != null && ReactiveTransactions.isTransactional(method, bean)
          ? ReactiveTransactions.evicting(adapter, result, evictions)
          : result;
    };
  }

  /// Evaluates an annotation before the method has a result.
  private final class EarlyContext extends CacheOperationContext {
    private static final String RESULT = "#result";

    EarlyContext(CacheOperationMetadata metadata, Object[] arguments, Object target) {
      super(metadata, arguments, target);
    }

    void evict(CacheTransaction transaction) {
      var operation = getOperation();
      boolean isClear = operation instanceof CacheEvictOperation evict && evict.isCacheWide();
      if ((!isClear && operation.getKey().contains(RESULT))
          || (!operation.getCondition().contains(RESULT) && !isConditionPassing(null))) {
        return;
      }
      for (var each : getCaches()) {
        if (each.getNativeCache() instanceof SharedCache<?> cache) {
          var key = isClear ? null : KeyTexts.of(requireNonNull(generateKey(null)));
          CacheTransaction.logFailure(() -> CacheTransaction.evict(transaction, cache, key));
        }
      }
    }
  }

  private static boolean returnsLater(Method method) {
    return method.getReturnType() == CompletableFuture.class
        || Publishers.adapterOf(method.getReturnType()) != null
        || Publishers.isSuspending(method);
  }

  @Override
  protected Collection<? extends Cache> getCaches(
      CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
    var call = CALL.get();
    if (call == null) {
      return super.getCaches(context, resolver);
    }
    var use =
        new AnnotatedCall.Use(
            call, context.getTarget().getClass(), context.getMethod(), context.getOperation());
    return with(USE, use, () -> super.getCaches(context, resolver));
  }

  static <V, T extends @Nullable Object> T with(
      ThreadLocal<@Nullable V> variable, V value, Supplier<T> work) {
    var before = variable.get();
    variable.set(value);
    try {
      return work.get();
    } finally {
      variable.set(before);
    }
  }
}
