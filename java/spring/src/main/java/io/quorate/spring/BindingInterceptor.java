package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.client.SharedCache;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.PriorityOrdered;
import org.springframework.expression.EvaluationException;

/// Extends Spring's interceptor for the cache annotations, so that [QuorateCacheManager] learns for
/// which annotation a cache is requested. `CacheManager.getCache` has no parameter for that, and
/// the application may put its own resolvers and decorators in between. So the annotation is passed
/// in a thread-local variable.
@SuppressWarnings("serial")
final class BindingInterceptor extends CacheInterceptor {
  private static final ThreadLocal<@Nullable AnnotatedCall> CALL = new ThreadLocal<>();
  private static final ThreadLocal<AnnotatedCall.@Nullable Use> USE = new ThreadLocal<>();

  private final Map<Method, Boolean> isAsync = new ConcurrentHashMap<>();

  /// Replaces Spring's own cache interceptor with a [BindingInterceptor]. If the application has
  /// defined a subclass of Spring's interceptor, that is left in place.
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
    CacheOperationInvoker changing =
        () -> {
          var bean = AopProxyUtils.ultimateTargetClass(target);
          var keys = keysOf(bean, target, method, arguments);
          return new SourceChange(call, keys, this::getErrorHandler).invoke(invoker, method, bean);
        };
    return call.delayed(with(CALL, call, () -> super.execute(changing, target, method, arguments)));
  }

  /// Returns the cache keys that a method's annotations evict or put.
  private List<SourceChange.Key> keysOf(
      Class<?> bean, Object target, Method method, Object[] arguments) {
    var all = requireNonNull(getCacheOperationSource()).getCacheOperations(method, bean);
    return requireNonNull(all).stream()
        .filter(each -> !(each instanceof CacheableOperation))
        .map(each -> getCacheOperationMetadata(each, method, bean))
        .flatMap(each -> new EarlyContext(each, arguments, target).keys().stream())
        .toList();
  }

  /// Evaluates the key and the condition of a cache annotation before the method has run, when it
  /// has no result yet.
  private final class EarlyContext extends CacheOperationContext {
    private static final String RESULT = "#result";

    EarlyContext(CacheOperationMetadata metadata, Object[] arguments, Object target) {
      super(metadata, arguments, target);
    }

    List<SourceChange.Key> keys() {
      var keys = new ArrayList<SourceChange.Key>();
      for (var each : getCaches()) {
        if (each.getNativeCache() instanceof SharedCache<?> shared && mayApply()) {
          boolean isPut = getOperation() instanceof CachePutOperation;
          keys.add(new SourceChange.Key(each, shared, key(), isPut));
        }
      }
      return keys;
    }

    private boolean mayApply() {
      try {
        return getOperation().getCondition().contains(RESULT) || isConditionPassing(null);
      } catch (EvaluationException e) {
        // the condition needs a field that the method has yet to set, so assume that the annotation
        // applies
        return true;
      }
    }

    /// Returns the cache key that the annotation affects. Returns null if it affects all keys, or
    /// if its key is known only after the method has run.
    private @Nullable Object key() {
      var operation = getOperation();
      boolean isClear = operation instanceof CacheEvictOperation evict && evict.isCacheWide();
      try {
        return isClear || operation.getKey().contains(RESULT) ? null : generateKey(null);
      } catch (RuntimeException e) {
        return null; // Spring evaluates the key again later, and reports any error then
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
