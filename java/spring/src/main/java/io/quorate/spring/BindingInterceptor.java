package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.client.CacheMoment;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
  static final String RESULT = "#result";

  private static final ThreadLocal<AnnotatedCall.@Nullable Use> USE = new ThreadLocal<>();

  /// Replaces Spring's own cache interceptor with a [BindingInterceptor]. If the application has
  /// defined a subclass of Spring's interceptor, that is left in place.
  static final class Installer implements BeanPostProcessor, BeanFactoryAware, PriorityOrdered {
    /// Tells the transaction managers the present moment, once the cache manager exists.
    volatile Supplier<CacheMoment> clock = () -> CacheMoment.UNKNOWN;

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
        ThreadTransactions.listenTo(bean, () -> clock.get());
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
    var call =
        new AnnotatedCall(each -> keysOf(each, target, method, arguments), this::getErrorHandler);
    return call.run(method, invoker, holding -> super.execute(holding, target, method, arguments));
  }

  /// Returns the cache keys that a method's annotations evict or put. Whole caches come first,
  /// because their holds spare those of single keys.
  private List<AnnotatedCall.Key> keysOf(
      AnnotatedCall call, Object target, Method method, Object[] arguments) {
    var bean = AopProxyUtils.ultimateTargetClass(target);
    var all = requireNonNull(getCacheOperationSource()).getCacheOperations(method, bean);
    return Objects.requireNonNullElse(all, List.<CacheOperation>of()).stream()
        .filter(each -> !(each instanceof CacheableOperation))
        .map(each -> getCacheOperationMetadata(each, method, bean))
        .flatMap(each -> new EarlyContext(each, arguments, target).keys(call).stream())
        .sorted(Comparator.comparing(key -> key.text() != null))
        .toList();
  }

  /// Evaluates the key and the condition of a cache annotation before the method has run, when it
  /// has no result yet.
  private final class EarlyContext extends CacheOperationContext {

    EarlyContext(CacheOperationMetadata metadata, Object[] arguments, Object target) {
      super(metadata, arguments, target);
    }

    List<AnnotatedCall.Key> keys(AnnotatedCall call) {
      var keys = new ArrayList<AnnotatedCall.Key>();
      for (var each : getCaches()) {
        var cache = call.cacheBehind(each);
        if (cache != null && mayApply()) {
          boolean isClear =
              getOperation() instanceof CacheEvictOperation evict && evict.isCacheWide();
          var key = isClear ? null : key();
          try {
            var text = key == null ? null : KeyTexts.of(key);
            keys.add(
                new AnnotatedCall.Key(
                    cache, text, key == null && !isClear, e -> onFailure(e, each, key)));
          } catch (IllegalArgumentException e) {
            // The key is refused, so the cache has no value for it.
          }
        }
      }
      return keys;
    }

    private void onFailure(RuntimeException e, Cache cache, @Nullable Object key) {
      if (key == null) {
        getErrorHandler().handleCacheClearError(e, cache);
      } else if (getOperation() instanceof CachePutOperation) {
        getErrorHandler().handleCachePutError(e, cache, key, null);
      } else {
        getErrorHandler().handleCacheEvictError(e, cache, key);
      }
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

    /// Returns the annotation's key, or null if it is known only after the method has run.
    private @Nullable Object key() {
      try {
        return getOperation().getKey().contains(RESULT) ? null : generateKey(null);
      } catch (RuntimeException e) {
        return null; // Spring evaluates the key again later, and reports any error then
      }
    }
  }

  @Override
  protected Collection<? extends Cache> getCaches(
      CacheOperationInvocationContext<CacheOperation> context, CacheResolver resolver) {
    var call = AnnotatedCall.running().findFirst().orElse(null);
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
