package io.quorate.spring;

import io.quorate.client.CacheLookup;
import io.quorate.client.SharedCache;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;

/// Spring's view of an [OpenCache].
///
/// Spring calls `put` both to store a value that it has loaded after a miss, and to replace a value
/// with a new one. Only a replacement may overwrite an eviction. An [AnnotationHandle] knows which
/// of the two cases applies. A [ManualHandle] cannot know, and behaves in a way that is correct for
/// both.
abstract sealed class CacheHandle implements Cache permits AnnotationHandle, ManualHandle {
  final OpenCache cache;

  CacheHandle(OpenCache cache) {
    this.cache = cache;
  }

  /// The name of the calling method, for the log.
  abstract String caller();

  abstract CacheTransaction transaction();

  /// Whether the caller can use a cached value.
  abstract boolean accepts(ValueWrapper found);

  abstract TypedValue wrap(@Nullable Object value);

  /// Records a cache miss, so that a put that follows can be matched with it.
  ///
  /// @param lookup the lookup that missed; null if it has thrown an exception, which an error
  ///   handler may turn into a miss
  /// @param isAsync whether the put may come from any thread
  abstract void onMiss(
      String key,
      @Nullable CacheLookup<ValueWrapper> lookup,
      CacheTransaction transaction,
      boolean isAsync);

  /// Whether the value of a loader that has just returned may be stored.
  abstract boolean mayStore();

  /// Removes the evictions that must precede a lookup, for the caller to make them.
  abstract List<Runnable> takeEarlyWrites();

  @Override
  public String getName() {
    return cache.shared.name();
  }

  @Override
  public SharedCache<ValueWrapper> getNativeCache() {
    return cache.shared;
  }

  @Override
  public @Nullable ValueWrapper get(Object key) {
    return lookup(key, false).get().orElse(null);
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
    return cast(value);
  }

  @Override
  public @Nullable CompletableFuture<?> retrieve(Object key) {
    var lookup = lookup(key, true);
    return cache.threads.call(client -> lookup.get()).thenApply(found -> found.orElse(null));
  }

  /// Prepares a lookup on the caller's thread. Any thread can then run it.
  private Supplier<Optional<ValueWrapper>> lookup(Object key, boolean isAsync) {
    var text = cache.textOf(key, caller());
    if (text == null) {
      return Optional::empty;
    }
    var transaction = transaction();
    var early = takeEarlyWrites();
    return () -> {
      CacheLookup<ValueWrapper> lookup = null;
      Optional<ValueWrapper> value = Optional.empty();
      try {
        CacheTransaction.runAll(early);
        lookup = transaction.dated(cache.shared.lookup(text));
        value = hit(text, lookup, transaction);
        return value;
      } finally {
        if (value.isEmpty()) {
          onMiss(text, lookup, transaction, isAsync);
        }
      }
    };
  }

  private Optional<ValueWrapper> hit(
      String key, CacheLookup<ValueWrapper> lookup, CacheTransaction transaction) {
    return lookup.value().filter(found -> accepts(found) && !transaction.covers(cache, key));
  }

  /// Stores a value at once, also within a transaction, so that only one caller is the first.
  ///
  /// @throws IllegalArgumentException if the key or the value is refused, because each caller would
  ///   otherwise be the first
  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    var text = KeyTexts.of(key);
    var transaction = transaction();
    var holder =
        Stream.concat(
                Stream.of(transaction), AnnotatedCall.running().flatMap(AnnotatedCall::holders))
            .filter(each -> each.covers(cache, text))
            .findFirst();
    if (holder.isPresent()) {
      // The caller holds the key itself, so it cannot wait for the end of that change.
      var pending = holder.get().pending(cache, text);
      if (pending == null) {
        holder.get().put(cache, text, wrap(value), caller());
      }
      return pending;
    }
    var present = cache.shared.putIfAbsent(text, wrap(value));
    if (present.isEmpty()) {
      transaction.evictAfterRollback(cache, text);
    }
    return present.orElse(null);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    Supplier<@Nullable Object> load =
        () -> {
          try {
            return loader.call();
          } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
          }
        };
    return cast(getLoadingOnce(cache.textOf(key, caller()), transaction(), load).get());
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    var text = cache.textOf(key, caller());
    var transaction = transaction();
    return cache
        .threads
        .call(client -> getLoadingOnce(text, transaction, () -> loader.get().join()))
        .thenApply(found -> cast(found.get()));
  }

  private ValueWrapper getLoadingOnce(
      @Nullable String key, CacheTransaction transaction, Supplier<@Nullable Object> loader) {
    if (key == null) {
      return wrap(loader.get());
    }
    Function<CacheLookup<ValueWrapper>, ValueWrapper> valueOrLoad =
        lookup ->
            hit(key, lookup, transaction)
                .orElseGet(() -> {
                  var value = wrap(loader.get());
                  var encoded = mayStore() ? cache.encoded(value, caller()) : null;
                  if (encoded != null) {
                    transaction.load(cache, key, transaction.dated(lookup), encoded);
                  }
                  return value;
                });
    // No caller waits for a load in a transaction, whose value is stored only after the commit.
    return transaction.isAbsent()
        ? cache.shared.lookupInTurn(key, valueOrLoad)
        : valueOrLoad.apply(cache.shared.lookup(key));
  }

  // Spring's interface leaves the type of a value to its caller.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> @Nullable T cast(@Nullable Object value) {
    return (T) value;
  }
}
