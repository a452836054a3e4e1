package io.quorate.spring;

import io.quorate.client.AsyncClient;
import io.quorate.client.CacheLookup;
import io.quorate.client.SharedCache;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheErrorHandler;

/// Spring's view of a [SharedCache].
///
/// Spring calls `put` both to store a value that it has loaded after a miss, and to replace a value
/// with a new one. Only a replacement may overwrite an eviction. An [AnnotationHandle] knows which
/// of the two cases applies. A [ManualHandle] cannot know, and behaves in a way that is correct for
/// both.
///
/// Within a transaction, no value is stored, because the value may be rolled back, or may come from
/// a database snapshot that is older than the cache miss. A put becomes an eviction, and a
/// `putIfAbsent` waits for the commit.
abstract sealed class CacheHandle implements Cache permits AnnotationHandle, ManualHandle {
  final SharedCache<ValueWrapper> cache;
  final AsyncClient threads;

  CacheHandle(SharedCache<ValueWrapper> cache, AsyncClient threads) {
    this.cache = cache;
    this.threads = threads;
  }

  /// The caller's transaction; null if it has none.
  abstract @Nullable CacheTransaction transaction();

  /// Whether every put through this handle is the result of a load, and never a replacement.
  abstract boolean isLoad();

  /// Whether the caller's value may be stored in the shared cache, where other instances can read
  /// it. That requires the value to be committed.
  abstract boolean mayStore();

  /// Returns the action that stores the value of a put, for use if [#mayStore] allows it. If a
  /// cache miss of the same key preceded the put, this method uses up the record of that miss.
  abstract Runnable storing(String key, ValueWrapper value);

  /// Runs a cache write, either immediately or at the latest before the caller gets its result.
  ///
  /// @param onFailure passes a failure to the application's handler
  abstract void write(Runnable write, BiConsumer<CacheErrorHandler, RuntimeException> onFailure);

  /// Whether the caller can use a cached value.
  abstract boolean accepts(ValueWrapper found);

  abstract ValueWrapper wrap(@Nullable Object value);

  /// Records a cache miss, so that a put that follows can be matched with it.
  ///
  /// @param lookup the lookup that missed; null within a transaction, or if the lookup has thrown
  ///   an exception, which an error handler may turn into a miss
  /// @param isAsync whether the put may come from any thread
  abstract void onMiss(String key, @Nullable CacheLookup<ValueWrapper> lookup, boolean isAsync);

  @Override
  public String getName() {
    return cache.name();
  }

  @Override
  public SharedCache<ValueWrapper> getNativeCache() {
    return cache;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    return lookUp(KeyTexts.of(key), false, transaction());
  }

  @Override
  public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
    var found = get(key);
    var value = found == null ? null : found.get();
    if (value != null && type != null && !type.isInstance(value)) {
      throw new IllegalStateException(
          "cache \"%s\" has a %s for this key, not a %s"
              .formatted(getName(), value.getClass().getName(), type.getName()));
    }
    return cast(value, type);
  }

  @Override
  public CompletableFuture<?> retrieve(Object key) {
    var text = KeyTexts.of(key);
    var transaction = transaction();
    return threads
        .call(client -> Optional.ofNullable(lookUp(text, true, transaction)))
        .thenApply(found -> found.orElse(null));
  }

  private @Nullable ValueWrapper lookUp(
      String key, boolean isAsync, @Nullable CacheTransaction transaction) {
    CacheLookup<ValueWrapper> lookup;
    try {
      lookup = cache.lookup(key);
    } catch (RuntimeException e) {
      onMiss(key, null, isAsync);
      throw e;
    }
    var value = hit(key, lookup, transaction);
    if (value == null) {
      onMiss(key, transaction == null ? lookup : null, isAsync);
    }
    return value;
  }

  private @Nullable ValueWrapper hit(
      String key, CacheLookup<ValueWrapper> lookup, @Nullable CacheTransaction transaction) {
    boolean isChanged = transaction != null && transaction.covers(cache, key);
    return isChanged ? null : lookup.value().filter(this::accepts).orElse(null);
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    var text = KeyTexts.of(key);
    var wrapped = wrap(value);
    var transaction = transaction();
    if (transaction == null) {
      return cache.putIfAbsent(text, wrapped).orElse(null);
    }
    var lookup = cache.lookup(text);
    var found = hit(text, lookup, transaction);
    return found != null
        ? found
        : transaction.add(cache, text, wrapped, () -> lookup.store(wrapped));
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    var text = KeyTexts.of(key);
    var store = storing(text, wrap(value));
    if (mayStore() || !isLoad()) {
      write(
          mayStore()
              ? () -> unlessRefused(store)
              : () -> CacheTransaction.evict(transaction(), cache, text),
          (handler, e) -> handler.handleCachePutError(e, this, key, value));
    }
  }

  @Override
  public void evict(Object key) {
    var text = KeyTexts.of(key);
    write(
        () -> CacheTransaction.evict(transaction(), cache, text),
        (handler, e) -> handler.handleCacheEvictError(e, this, key));
  }

  @Override
  public void clear() {
    write(
        () -> CacheTransaction.evict(transaction(), cache, null),
        (handler, e) -> handler.handleCacheClearError(e, this));
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    var found =
        getLoadingOnce(
            KeyTexts.of(key),
            transaction(),
            () -> {
              try {
                return wrap(loader.call());
              } catch (Exception e) {
                throw new ValueRetrievalException(key, loader, e);
              }
            });
    return cast(found.get(), null);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    var text = KeyTexts.of(key);
    var transaction = transaction();
    return threads
        .call(client -> getLoadingOnce(text, transaction, () -> wrap(loader.get().join())))
        .thenApply(found -> cast(found.get(), null));
  }

  private ValueWrapper getLoadingOnce(
      String key, @Nullable CacheTransaction transaction, Supplier<ValueWrapper> loader) {
    if (transaction != null) {
      var found = hit(key, cache.lookup(key), transaction);
      return found != null ? found : loader.get();
    }
    var loaded = new AtomicReference<@Nullable ValueWrapper>();
    Supplier<ValueWrapper> load =
        () -> {
          var value = loader.get();
          loaded.set(value);
          if (!mayStore()) {
            throw new RefusedValueException("its transaction has not committed");
          }
          return value;
        };
    try {
      var found = cache.getLoadingOnce(key, text -> load.get());
      if (loaded.get() != null || accepts(found)) {
        return found;
      }
      // The cached value has an unusable type, because another version of the application stored
      // it. So the value is loaded again.
      var lookup = cache.lookup(key);
      var value = load.get();
      lookup.store(value);
      return value;
    } catch (RefusedValueException e) {
      var value = loaded.get();
      if (value == null) {
        // no value was loaded, so the exception came from the loader itself, which has used another
        // cache
        throw e;
      }
      return value;
    }
  }

  /// Runs a cache write, and ignores the failure if the codec refuses the value. Such a value is
  /// simply not cached, and the codec has logged why.
  private static void unlessRefused(Runnable write) {
    try {
      write.run();
    } catch (RefusedValueException e) {
      // The refused value is not cached, so the next call loads it again.
    }
  }

  @SuppressWarnings("unchecked") // Spring's interface leaves the type of a value to its caller
  private static <T> @Nullable T cast(@Nullable Object value, @Nullable Class<T> type) {
    return type == null ? (T) value : type.cast(value);
  }
}
