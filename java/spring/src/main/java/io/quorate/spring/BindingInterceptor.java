package io.quorate.spring;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheResolver;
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
    return call.delayed(with(CALL, call, () -> super.execute(invoker, target, method, arguments)));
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

  private static <V, T extends @Nullable Object> T with(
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
