package io.quorate.spring;

import io.quorate.client.AsyncClient;
import io.quorate.client.CacheLookup;
import io.quorate.client.SharedCache;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.core.ResolvableType;

/// The view of a cache that one cache annotation uses during one method call.
final class AnnotationHandle extends CacheHandle {
  private final AnnotatedCall.Use use;
  private final ResolvableType type;

  private volatile @Nullable CacheLookup<ValueWrapper> miss;

  /// Creates the view of a cache for one annotation in one method call.
  ///
  /// @param type the type of the values which the method returns
  AnnotationHandle(
      SharedCache<ValueWrapper> cache,
      AsyncClient threads,
      AnnotatedCall.Use use,
      ResolvableType type) {
    super(cache, threads);
    this.use = use;
    this.type = type;
  }

  @Override
  @Nullable CacheTransaction transaction() {
    return use.call().transaction();
  }

  @Override
  boolean isLoad() {
    return use.isLoad();
  }

  @Override
  boolean mayStore() {
    return use.call().mayStore(use);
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
  ValueWrapper wrap(@Nullable Object value) {
    return new TypedValue(value, type);
  }

  @Override
  void onMiss(String key, @Nullable CacheLookup<ValueWrapper> lookup, boolean isAsync) {
    miss = lookup;
  }

  /// Looks a key up asynchronously. The lookup waits for the evictions that must run before the
  /// method is invoked.
  @Override
  public CompletableFuture<?> retrieve(Object key) {
    return use.call().afterWrites(() -> super.retrieve(key));
  }

  /// Returns the action that stores a value. Spring also puts a loaded value into caches in which
  /// it has not looked the key up. Such caches do not store the value, because without a lookup
  /// nothing shows whether the load began before an eviction.
  @Override
  Runnable storing(String key, ValueWrapper value) {
    var lookup = miss;
    if (lookup != null) {
      return () -> lookup.store(value);
    }
    return isLoad() ? () -> {} : () -> use.call().change().put(cache, key, value);
  }

  @Override
  void write(Runnable write, BiConsumer<CacheErrorHandler, RuntimeException> onFailure) {
    use.call().write(use, threads, write, onFailure);
  }
}
