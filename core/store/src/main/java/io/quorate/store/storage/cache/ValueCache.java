package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Version;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Caches the newest values of frequently read keys.
///
/// This is a segmented LRU (Karedla, Love and Wherry, "Caching strategies to improve disk system
/// performance", 1994): a key enters the small *recent* segment, and moves to the *frequent* one
/// when it is read again. So reading a million keys once evicts no frequently read key.
final class ValueCache {
  /// The estimated heap use of a cache entry in addition to its bytes, rounded up.
  private static final int OVERHEAD = 200;

  /// The maximum size of a cached value. Larger values are not cached, because each would evict too
  /// many other values.
  private static final int MAX_RECORD = 1 << 16;

  /// The recent segment gets this fraction of the capacity: one sixteenth.
  private static final int RECENT_PART = 16;

  private record Entry(Version version, Bytes keyValue) {
    long bytes() {
      return (long) OVERHEAD + keyValue.length();
    }
  }

  /// A segment of the cache, which keeps its entries in the order of their eviction.
  private static final class Segment {
    final LinkedHashMap<Bytes, Entry> entries;
    private final long capacityBytes;
    private long bytes;

    Segment(long capacityBytes, boolean usedLastGoesLast) {
      this.capacityBytes = capacityBytes;
      this.entries = new LinkedHashMap<>(16, 0.75f, usedLastGoesLast);
    }

    void put(Entry entry) {
      // The key is a view of the value's bytes, so that no other array is kept alive.
      var key = KeyValues.key(entry.keyValue);
      remove(key);
      entries.put(key, entry);
      bytes += entry.bytes();
      while (bytes > capacityBytes) {
        bytes -= entries.pollFirstEntry().getValue().bytes();
      }
    }

    @Nullable Entry remove(Bytes key) {
      var entry = entries.remove(key);
      if (entry != null) {
        bytes -= entry.bytes();
      }
      return entry;
    }
  }

  private Segment recent;
  private Segment frequent;

  ValueCache(long capacityBytes) {
    long recentCapacity = capacityBytes / RECENT_PART;
    this.recent = new Segment(recentCapacity, false);
    this.frequent = new Segment(capacityBytes - recentCapacity, true);
  }

  /// The encoded `mvccpb.KeyValue` of a version; null if it is not cached.
  @Nullable Bytes get(Bytes key, Version version) {
    var entry = frequent.entries.get(key);
    if (entry == null) {
      entry = recent.entries.get(key);
    }
    return entry != null && entry.version.isAt(version.mod(), version.sub())
        ? entry.keyValue
        : null;
  }

  /// Records that a key is read. If the key is in the recent segment, it moves to the frequent
  /// segment.
  ///
  /// @return whether the key's value was cached
  boolean onRead(Bytes key) {
    var entry = recent.remove(key);
    if (entry != null) {
      frequent.put(entry);
    }
    return entry != null || frequent.entries.containsKey(key);
  }

  /// Caches a value that was read.
  void put(Version version, Bytes keyValue) {
    if (keyValue.length() <= MAX_RECORD) {
      var entry = new Entry(version, keyValue);
      (frequent.entries.containsKey(KeyValues.key(keyValue)) ? frequent : recent).put(entry);
    }
  }

  /// Handles a change of a key, by replacing its value if the key is cached.
  ///
  /// A key that changes often moves to the frequent segment, because watchers may need its previous
  /// value at each change. A key counts as changing often if the number of revisions since its last
  /// change, times the size of its cache entry, is within that segment's capacity.
  void onChange(Bytes key, Version version, Bytes keyValue) {
    var earlier = recent.entries.get(key);
    long revisions = earlier == null ? 0 : version.mod() - earlier.version.mod();
    if (earlier != null
        && revisions > 0
        && !version.isDelete()
        && revisions <= frequent.capacityBytes / earlier.bytes()) {
      onRead(key);
    }
    if (earlier != null || frequent.entries.containsKey(key)) {
      put(version, keyValue);
    }
  }

  /// The estimated heap use of both segments, in bytes.
  long bytes() {
    return recent.bytes + frequent.bytes;
  }

  /// Empties the cache. It replaces the segments, because an emptied map would keep its hash table.
  void clear() {
    recent = new Segment(recent.capacityBytes, false);
    frequent = new Segment(frequent.capacityBytes, true);
  }
}
