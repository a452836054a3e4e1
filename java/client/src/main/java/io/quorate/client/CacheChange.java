package io.quorate.client;

import io.quorate.client.core.Done;
import io.quorate.client.core.cache.CacheProtocol;
import io.quorate.client.core.cache.ChangeHold;
import io.quorate.client.core.cache.Reading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps keys out of a [SharedCache] while the source of their values changes. Evict the keys
/// before the commit at the source, and close this object after the commit. No program then gets an
/// old value after the commit, even if this program dies or is cut off. The keys of a dead program
/// stay uncached until an operator ends its change, or another program does so after its
/// [CacheBuilder#changeTimeout].
///
/// This class is not thread-safe.
public final class CacheChange implements AutoCloseable {
  private final SharedCache<?> cache;
  private final CacheProtocol<?> protocol;

  /// For each evicted key, the hold that keeps the key out of the cache. A null key stands for all
  /// keys. The hold is empty if the eviction has failed.
  private final Map<@Nullable String, Optional<ChangeHold>> holds = new LinkedHashMap<>();

  /// The cache miss that [#expectPut] has recorded for each key. A null key stands for all keys.
  private final Map<@Nullable String, Reading<?>> misses = new HashMap<>();

  CacheChange(SharedCache<?> cache, CacheProtocol<?> protocol) {
    this.cache = cache;
    this.protocol = protocol;
  }

  /// Removes the cached value of a key. No program can store a new value for the key until [#close]
  /// is called.
  ///
  /// @throws QuorateException if other programs may still get or store the old value
  public void evict(String key) {
    begin(Objects.requireNonNull(key, "the key is null"));
  }

  /// Removes the values of all keys. No program stores new ones until this change is closed.
  public void clear() {
    begin(null);
  }

  /// Evicts a key, and prepares a later call of [SharedCache#put(String, Object, CacheChange)].
  ///
  /// @param key the key; null for all keys, if the key is not known yet
  public void expectPut(@Nullable String key) {
    begin(key);
    var hold = Objects.requireNonNull(holds.get(key)).orElse(null);
    if (hold != null && !misses.containsKey(key)) {
      misses.put(key, cache.await(cache.start(task -> protocol.readInChange(task, key, hold))));
    }
  }

  /// Returns the cache miss that [#expectPut] has recorded for a key, or null if no put of the key
  /// was expected.
  @Nullable Reading<?> missFor(String key) {
    return misses.getOrDefault(key, misses.get(null));
  }

  private void begin(@Nullable String key) {
    if (holds.computeIfAbsent(key, each -> Optional.empty()).isEmpty()) {
      // The first use of the process name looks up the host name, which can take seconds, so it
      // must not happen on the client's event loop.
      var owner = ProcessName.THIS;
      holds.put(key, Optional.of(cache.evict(key, task -> protocol.beginChange(task, key, owner))));
    }
  }

  /// Whether this change concerns a key.
  public boolean covers(String key) {
    return holds.containsKey(key) || holds.containsKey(null);
  }

  /// Ends the change, so that all programs can cache the evicted keys again.
  ///
  /// @throws QuorateException if the cluster does not confirm the end of the change. The cache then
  ///   keeps trying to end it
  @Override
  public void close() {
    var ends = new ArrayList<Shell.Job<Done>>();
    holds.forEach((key, hold) -> {
      boolean isQuiet = hold.isPresent() && misses.containsKey(key);
      ends.add(
          cache.start(task ->
              isQuiet
                  ? protocol.endChangeQuietly(task, key, hold.get())
                  : protocol.endChange(task, key, hold)));
    });
    holds.clear();
    ends.forEach(cache::await);
  }
}
