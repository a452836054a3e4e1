package io.quorate.spring;

import io.quorate.client.AsyncClient;
import io.quorate.client.CacheLookup;
import io.quorate.client.SharedCache;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.SimpleValueWrapper;

/// Spring's view of a [SharedCache].
///
/// Spring calls [#put] both for the result of a load and for `@CachePut`. Only the second may
/// overwrite an eviction. Spring asks the manager for a cache once per annotation and call, and
/// gets a new handle each time. So a put is the result of a load if its handle has had a miss for
/// the key.
final class CacheHandle implements Cache {
  /// An application can keep a handle, and need not put anything after a miss.
  private static final int MAX_MISSES = 4096;

  /// @param thread null if the put may come from any thread
  private record Load(String key, @Nullable Thread thread) {}

  /// @param lookup null if it has thrown. An error handler may turn that into a miss
  private record Miss(@Nullable CacheLookup<ValueWrapper> lookup) {}

  private final SharedCache<ValueWrapper> cache;
  private final AsyncClient threads;
  private final Map<Load, Miss> misses = new LinkedHashMap<>();
  private volatile boolean hasMissed;

  /// Whether a miss was dropped for lack of room. Any put may then be the result of its load.
  private volatile boolean hasForgotten;

  CacheHandle(SharedCache<ValueWrapper> cache, AsyncClient threads) {
    this.cache = cache;
    this.threads = threads;
  }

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
    return lookUp(KeyTexts.of(key), Thread.currentThread());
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
    return threads
        .call(client -> Optional.ofNullable(lookUp(text, null)))
        .thenApply(found -> found.orElse(null));
  }

  private @Nullable ValueWrapper lookUp(String key, @Nullable Thread thread) {
    CacheLookup<ValueWrapper> lookup;
    try {
      lookup = cache.lookup(key);
    } catch (RuntimeException e) {
      remember(new Load(key, thread), new Miss(null));
      throw e;
    }
    var value = lookup.value().orElse(null);
    if (value == null) {
      remember(new Load(key, thread), new Miss(lookup));
    } else if (hasMissed) {
      forget(new Load(key, thread));
    }
    return value;
  }

  private synchronized void remember(Load load, Miss miss) {
    hasMissed = true;
    misses.put(load, miss);
    if (misses.size() > MAX_MISSES) {
      hasForgotten = true;
      misses.remove(misses.keySet().iterator().next());
    }
  }

  private synchronized @Nullable Miss forget(Load load) {
    return misses.remove(load);
  }

  private @Nullable Miss takeMiss(String key) {
    var own = forget(new Load(key, Thread.currentThread()));
    return own != null ? own : forget(new Load(key, null));
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    var text = KeyTexts.of(key);
    var miss = takeMiss(text);
    if (miss == null && hasForgotten) {
      cache.evict(text); // right for both a load and a replacement
    } else if (miss == null) {
      cache.put(text, new SimpleValueWrapper(value));
    } else if (miss.lookup != null) {
      miss.lookup.store(new SimpleValueWrapper(value));
    }
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    var text = KeyTexts.of(key);
    var lookup = cache.lookup(text);
    if (lookup.value().isPresent()) {
      return lookup.value().get();
    }
    return lookup.store(new SimpleValueWrapper(value)) ? null : cache.get(text).orElse(null);
  }

  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    var found =
        cache.getLoadingOnce(
            KeyTexts.of(key),
            text -> {
              try {
                return new SimpleValueWrapper(loader.call());
              } catch (Exception e) {
                throw new ValueRetrievalException(key, loader, e);
              }
            });
    return cast(found.get(), null);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    var text = KeyTexts.of(key);
    return threads
        .call(client ->
            cache.getLoadingOnce(text, each -> new SimpleValueWrapper(loader.get().join())))
        .thenApply(found -> cast(found.get(), null));
  }

  @SuppressWarnings("unchecked") // Spring's interface leaves the type of a value to its caller
  private static <T> @Nullable T cast(@Nullable Object value, @Nullable Class<T> type) {
    return type == null ? (T) value : type.cast(value);
  }

  @Override
  public void evict(Object key) {
    cache.evict(KeyTexts.of(key));
  }

  @Override
  public void clear() {
    cache.clear();
  }
}
