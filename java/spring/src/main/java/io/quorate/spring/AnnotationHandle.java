package io.quorate.spring;

import io.quorate.client.CacheLookup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/// The view of a cache that one cache annotation uses during one method call.
final class AnnotationHandle extends CacheHandle {
  private record Miss(String key, CacheLookup<ValueWrapper> lookup) {}

  private final AnnotatedCall.Use use;
  private final ResolvableType type;
  private volatile @Nullable Miss miss;

  /// Creates the view of a cache for one annotation in one method call.
  ///
  /// @param type the type of the values which the method returns
  AnnotationHandle(OpenCache cache, AnnotatedCall.Use use, ResolvableType type) {
    super(cache);
    this.use = use;
    this.type = type;
    use.call().onCacheUsed(cache);
  }

  @Override
  String caller() {
    return ClassUtils.getQualifiedMethodName(use.method());
  }

  @Override
  CacheTransaction transaction() {
    return use.call().transaction();
  }

  @Override
  boolean mayStore() {
    return !use.call().hasRolledBack();
  }

  @Override
  List<Runnable> takeEarlyWrites() {
    return use.call().takeWrites(transaction());
  }

  @Override
  boolean accepts(ValueWrapper found) {
    var value = found.get();
    if (value == null) {
      return !use.method().getReturnType().isPrimitive();
    }
    var stored = found instanceof TypedValue typed ? typed.type() : null;
    return stored == null
        ? type.toClass().isInstance(value)
        : stored.equals(type) || type.isAssignableFrom(stored);
  }

  @Override
  TypedValue wrap(@Nullable Object value) {
    return new TypedValue(value, type);
  }

  @Override
  void onMiss(
      String key,
      @Nullable CacheLookup<ValueWrapper> lookup,
      CacheTransaction transaction,
      boolean isAsync) {
    miss = lookup == null ? null : new Miss(key, lookup);
  }

  /// Reports a miss at once for other types than Spring's own, such as Kotlin's `Flow`. After a
  /// late miss, Spring would cast the method's result to `Mono` or `Flux`.
  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    var returned = use.method().getReturnType();
    if (CompletableFuture.class.isAssignableFrom(returned) || Publishers.isOfReactor(returned)) {
      use.call().hasLateLookup = true;
      return super.retrieve(key);
    }
    cache.refuse(
        caller(), null, "a %s is cached only with sync = true".formatted(returned.getName()));
    return null;
  }

  /// Stores a value. Spring also puts a loaded value into caches in which it has not looked the key
  /// up. Such caches do not store the value, because without a lookup nothing shows whether the
  /// load began before an eviction.
  @Override
  public void put(Object key, @Nullable Object value) {
    BiConsumer<CacheErrorHandler, RuntimeException> onFailure =
        (handler, e) -> handler.handleCachePutError(e, this, key, value);
    if (use.operation() instanceof CacheableOperation) {
      var missed = miss;
      var encoded = missed != null && mayStore() ? cache.encoded(wrap(value), caller()) : null;
      if (missed != null && encoded != null) {
        var lookup = transaction().dated(missed.lookup);
        write(holder -> transaction().load(cache, missed.key, lookup, encoded), onFailure);
      }
      return;
    }
    var text = cache.textOf(key, caller());
    if (text != null && mayStore()) {
      write(holder -> holder.put(cache, text, wrap(value), caller()), onFailure);
    } else if (text != null) {
      write(holder -> holder.evict(cache, text), onFailure);
    }
  }

  @Override
  public void evict(Object key) {
    var text = cache.textOf(key, caller());
    if (text != null) {
      write(
          holder -> holder.evict(cache, text),
          (handler, e) -> handler.handleCacheEvictError(e, this, key));
    }
  }

  @Override
  public void clear() {
    write(
        holder -> holder.evict(cache, null),
        (handler, e) -> handler.handleCacheClearError(e, this));
  }

  private void write(
      Consumer<CacheTransaction> write, BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
    use.call()
        .write(holder -> {
          try {
            write.accept(holder);
          } catch (RuntimeException e) {
            onFailure.accept(use.call().errors.get(), e);
          }
        });
  }
}
