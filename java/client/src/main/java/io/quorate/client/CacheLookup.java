package io.quorate.client;

import io.quorate.client.core.cache.Reading;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The result of [SharedCache#lookup]. After a miss, read the source and pass its value to
/// [#store].
public final class CacheLookup<V> {
  private final SharedCache<V> cache;
  private final String key;
  private final @Nullable Reading<V> reading;
  private final @Nullable V value;

  /// Creates the result of one cache lookup.
  ///
  /// @param reading what the lookup has read; null if no node has answered
  CacheLookup(SharedCache<V> cache, String key, @Nullable Reading<V> reading, @Nullable V value) {
    this.cache = cache;
    this.key = key;
    this.reading = reading;
    this.value = value;
  }

  /// The cached value; empty for a miss.
  public Optional<V> value() {
    return Optional.ofNullable(value);
  }

  /// Returns this lookup for a load whose source may be as old as an earlier moment, such as the
  /// start of a transaction. The value is then stored only if the key is unchanged since that
  /// moment.
  public CacheLookup<V> since(CacheMoment start) {
    return new CacheLookup<>(
        cache, key, reading == null ? null : reading.since(start.moment), value);
  }

  boolean canStore() {
    return reading != null && !reading.isChanging();
  }

  /// Stores a value that was read from the source after this lookup. The value is dropped if the
  /// key was evicted, replaced or cleared since, however long ago that was. Any thread may call
  /// this method.
  ///
  /// @return whether the value is known to be stored; also false if the cluster is unavailable
  public boolean store(V loaded) {
    return reading != null && cache.store(reading, loaded);
  }

  /// Stores a value for a caller that cannot tell whether the value is the result of a load, or a
  /// replacement after its source has changed. If the key was written since this lookup, the key is
  /// evicted instead.
  ///
  /// @throws QuorateException as [SharedCache#put] does
  public void storeOrEvict(V newValue) {
    if (reading == null) {
      cache.evict(key);
    } else {
      cache.storeOrEvict(key, reading, newValue);
    }
  }
}
