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
  private static final String MONO = "reactor.core.publisher.Mono";
  private static final String FLUX = "reactor.core.publisher.Flux";

  private final Set<Class<?>> inspected = ConcurrentHashMap.newKeySet();
  private final Map<String, Map<String, ResolvableType>> byCache = new ConcurrentHashMap<>();

  /// The names of all caches that the annotations of existing beans use.
  Set<String> caches() {
    return byCache.keySet();
  }

  /// The types of a cache by their names. The map grows when a lazy bean is created.
  Map<String, ResolvableType> of(String cache) {
    return byCache.computeIfAbsent(cache, name -> new ConcurrentHashMap<>());
  }

  void add(String cache, ResolvableType type) {
    of(cache).put(type.toString(), type);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    inspect(ClassUtils.getUserClass(bean));
    return bean;
  }

  /// The product of a factory, such as a repository of Spring Data, only comes here.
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
      for (var cache : operation.getCacheNames()) {
        if (operation instanceof CacheEvictOperation) {
          of(cache);
        } else {
          add(cache, cached(ResolvableType.forMethodReturnType(declaration(bean, method), bean)));
        }
      }
    }
  }

  /// The methods of a JDK proxy have no generic types. Those of its interfaces have.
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

  /// Spring caches the content of these containers.
  private static ResolvableType cached(ResolvableType returned) {
    Class<?> raw = returned.toClass();
    if (raw == Optional.class
        || CompletionStage.class.isAssignableFrom(raw)
        || raw.getName().equals(MONO)) {
      return resolved(returned.getGeneric(0));
    } else if (raw.getName().equals(FLUX)) {
      return ResolvableType.forClassWithGenerics(List.class, resolved(returned.getGeneric(0)));
    }
    return resolved(returned);
  }

  /// Replaces variables, wildcards and primitives by classes, so that equal types have one name.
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
