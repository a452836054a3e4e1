package io.quorate.store.storage.cache;

import java.util.LinkedHashMap;

/// One limit for the caches of many groups. When the limit is exceeded, the caches of the least
/// recently used groups are emptied.
public final class CacheBudget {
  private final long capacityBytes;

  /// The size of each cache, the least recently used one first.
  private final LinkedHashMap<LiveKeyCache, Long> sizes = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  public CacheBudget(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /// Records that a cache was used and may have grown. If the limit is then exceeded, other caches
  /// are emptied, but never this one.
  ///
  /// @param size the part of the cache's size that counts towards the limit
  void onUse(LiveKeyCache cache, long size) {
    var before = size == 0 ? sizes.remove(cache) : sizes.put(cache, size);
    bytes += size - (before == null ? 0 : before);
    while (bytes > capacityBytes && sizes.size() > 1) {
      var oldest = sizes.pollFirstEntry();
      bytes -= oldest.getValue();
      oldest.getKey().evictAll();
    }
  }
}
