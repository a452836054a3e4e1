package io.quorate.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/// Collects the return types of `@Cacheable` and `@CachePut` methods, by cache. Spring does not
/// tell a cache which type it expects, and a class name from the store must never be loaded.
final class CachedTypes implements BeanPostProcessor {
  private record Source(Class<?> bean, Method method, String cache) {}

  private final Set<Class<?>> inspected = ConcurrentHashMap.newKeySet();
  private final Map<String, Map<String, ResolvableType>> byCache = new ConcurrentHashMap<>();

  private final Map<Source, ResolvableType> bySource = new ConcurrentHashMap<>();

  /// The names of all caches that the annotations of existing beans use.
  Set<String> caches() {
    return byCache.keySet();
  }

  /// Returns the types that a cache may hold, keyed by their names. The map grows when a lazy bean
  /// is created.
  Map<String, ResolvableType> of(String cache) {
    return byCache.computeIfAbsent(cache, name -> new ConcurrentHashMap<>());
  }

  /// Registers a type that a cache may hold.
  ///
  /// @return the canonical instance of this type
  ResolvableType add(String cache, ResolvableType type) {
    return of(cache).computeIfAbsent(type.toString(), name -> type);
  }

  /// Returns the type that a method puts into a cache, and registers the type for that cache. The
  /// registration is needed because a cache resolver may have chosen the cache only now.
  ResolvableType returnedBy(AnnotatedCall.Use use, String cache) {
    if (use.operation() instanceof CacheEvictOperation) {
      return ResolvableType.NONE;
    }
    return bySource.computeIfAbsent(
        new Source(use.bean(), use.method(), cache),
        source -> {
          var bean = ClassUtils.getUserClass(source.bean);
          return add(cache, cached(bean, AopUtils.getMostSpecificMethod(source.method, bean)));
        });
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    inspect(ClassUtils.getUserClass(bean));
    return bean;
  }

  /// Inspects a bean after its initialization too, because the product of a factory, such as a
  /// repository of Spring Data, passes only through this callback.
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    inspect(
        ClassUtils.getUserClass(
            AopUtils.isJdkDynamicProxy(bean) ? bean.getClass() : AopUtils.getTargetClass(bean)));
    return bean;
  }

  private void inspect(Class<?> bean) {
    if (bean.getName().startsWith("org.springframework.") || inspected.contains(bean)) {
      return;
    }
    var annotations = new AnnotationCacheOperationSource(false);
    for (var method :
        ReflectionUtils.getUniqueDeclaredMethods(bean, ReflectionUtils.USER_DECLARED_METHODS)) {
      inspect(annotations, bean, method);
    }
    inspected.add(bean);
  }

  private void inspect(CacheOperationSource annotations, Class<?> bean, Method method) {
    var operations = annotations.getCacheOperations(method, bean);
    if (operations == null) {
      return;
    }
    for (var operation : operations) {
      if (operation.getKey().contains(BindingInterceptor.RESULT)) {
        LogFactory.getLog(QuorateCacheManager.class)
            .warn(
                ("%s clears the caches %s whenever its caller has no transaction, because its key"
                     + " is known only from its result. Take the key from an argument, or call the"
                     + " method within a transaction")
                    .formatted(
                        ClassUtils.getQualifiedMethodName(method), operation.getCacheNames()));
      }
      for (var cache : operation.getCacheNames()) {
        if (operation instanceof CacheEvictOperation) {
          of(cache);
        } else {
          add(cache, cached(bean, method));
        }
      }
    }
  }

  /// The declaration of a method with its generic types. For a JDK proxy, that is the method of its
  /// interface, because the proxy's own methods have no generic types.
  private static Method declaration(Class<?> bean, Method method) {
    if (Proxy.isProxyClass(bean)) {
      for (var each : bean.getInterfaces()) {
        var declared =
            ClassUtils.getMethodIfAvailable(each, method.getName(), method.getParameterTypes());
        if (declared != null) {
          return declared;
        }
      }
    }
    return method;
  }

  /// The type that Spring caches for a method. For a container such as an optional, a future or a
  /// publisher, that is the type of its content.
  static ResolvableType cached(Class<?> bean, Method method) {
    var declared = declaration(bean, method);
    if (Publishers.isSuspending(declared)) {
      int last = declared.getParameterCount() - 1;
      return resolved(ResolvableType.forMethodParameter(declared, last, bean).getGeneric(0));
    }
    var returned = ResolvableType.forMethodReturnType(declared, bean);
    Class<?> raw = returned.toClass();
    var adapter = Publishers.adapterOf(raw);
    if (adapter != null && adapter.isMultiValue()) {
      return ResolvableType.forClassWithGenerics(List.class, resolved(returned.getGeneric(0)));
    } else if (adapter != null
        || raw == Optional.class
        || CompletionStage.class.isAssignableFrom(raw)) {
      return resolved(returned.getGeneric(0));
    }
    return resolved(returned);
  }

  /// Normalizes a type by replacing type variables, wildcards and primitives with classes, so that
  /// equal types have the same name.
  private static ResolvableType resolved(ResolvableType type) {
    Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
    if (!type.hasGenerics() || type.hasUnresolvableGenerics()) {
      return ResolvableType.forClass(raw);
    }
    return ResolvableType.forClassWithGenerics(
        raw,
        Stream.of(type.getGenerics()).map(CachedTypes::resolved).toArray(ResolvableType[]::new));
  }
}
