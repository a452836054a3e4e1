package io.quorate.client;

import io.quorate.client.core.cache.CacheProtocol;
import io.quorate.client.core.cache.ChangeHold;
import io.quorate.client.core.cache.Moment;
import io.quorate.client.core.cache.Reading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps keys out of a [SharedCache] while the source of their values changes. Evict the keys
/// before the commit at the source, and close this object after the commit. No program then gets an
/// old value after the commit, even if this program dies. The other programs then end its change
/// after the [CacheBuilder#changeTimeout].
///
/// This class is not thread-safe.
public final class CacheChange implements AutoCloseable {
  private final SharedCache<?> cache;
  private final CacheProtocol<?> protocol;
  private final @Nullable Moment since;

  /// For each evicted key, the hold that keeps the key out of the cache. A null key stands for all
  /// keys. The hold is empty if the eviction has failed.
  private final Map<@Nullable String, Optional<ChangeHold>> holds = new LinkedHashMap<>();

  /// The cache miss with which the change of each key has ended. A null key stands for all keys.
  private final Map<@Nullable String, Reading<?>> misses = new HashMap<>();

  private boolean expectsPut;

  CacheChange(SharedCache<?> cache, CacheProtocol<?> protocol, @Nullable Moment since) {
    this.cache = cache;
    this.protocol = protocol;
    this.since = since;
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

  /// Evicts a key for a later call of [SharedCache#put(String, Object, CacheChange)].
  ///
  /// @param key the key; null for all keys, if the key is not known yet
  public void expectPut(@Nullable String key) {
    expectsPut = true;
    begin(key);
  }

  /// Returns the cache miss with which the change of a key has ended, or null if there is none.
  @Nullable Reading<?> missFor(String key) {
    return misses.getOrDefault(key, misses.get(null));
  }

  private void begin(@Nullable String key) {
    boolean holdsAll = holds.getOrDefault(null, Optional.empty()).isPresent();
    if (!holdsAll && holds.computeIfAbsent(key, each -> Optional.empty()).isEmpty()) {
      // The first use of the process name looks up the host name, which can take seconds, so it
      // must not happen on the client's event loop.
      var owner = ProcessName.THIS;
      holds.put(
          key,
          Optional.of(cache.evict(key, task -> protocol.beginChange(task, key, owner, since))));
    }
  }

  /// Whether this change concerns a key.
  public boolean covers(String key) {
    return holds.containsKey(key) || holds.containsKey(null);
  }

  /// Checks that this program has not lost the lease of its change. Call this right before the
  /// commit at the source. It calls a node only if no renewal has succeeded for ten seconds.
  ///
  /// @throws QuorateException if other programs may have ended the change. Roll back then
  public void confirm() {
    holds.values().stream()
        .flatMap(Optional::stream)
        .min(Comparator.comparingLong(ChangeHold::revision))
        .ifPresent(
            oldest -> cache.await(cache.start(task -> protocol.confirmChange(task, oldest))));
  }

  /// Ends the change, so that all programs can cache the evicted keys again.
  ///
  /// @throws QuorateException if the cluster does not confirm the end of the change. The cache then
  ///   keeps trying to end it
  @Override
  public void close() {
    var ends = new ArrayList<Runnable>();
    holds.forEach((key, hold) -> {
      if (hold.isPresent()) {
        var end = cache.start(task -> protocol.endChange(task, hold.get(), expectsPut));
        ends.add(() -> misses.put(key, cache.await(end)));
      } else {
        var eviction = cache.start(task -> protocol.evictOrClear(task, key));
        ends.add(() -> cache.await(eviction));
      }
    });
    holds.clear();
    ends.forEach(Runnable::run);
  }
}
