package io.quorate.server.config;

import io.quorate.consensus.Self;
import io.quorate.node.settings.LogBudgets;
import io.quorate.store.storage.StoreLimits;

/// Divides the heap of a process among the parts of a node. No other class reads the heap's size to
/// set a limit. Each share is a limit in bytes, and takes memory only as it fills.
///
/// The nodes of a process get equal parts of its heap. A node divides its part as follows:
///
/// | share | size |
/// | --- | --- |
/// | clients | a half |
/// | caches | see [CacheSizes] |
/// | the cache for lists | see [StoreLimits#spanCacheBytes] |
/// | log entries and memtables | 200 MiB, or what the others leave of seven eighths |
///
/// The last eighth is for the node's own objects, and for the garbage collector.
///
/// @param clientBytes what the node may hold for clients, in heap and direct memory together. That
///   includes their responses, and their commands until they are applied
/// @param store the limits of the store of `default`. The other groups share the same amount of
///   memtables again
public record MemoryPlan(long clientBytes, CacheSizes caches, StoreLimits store, LogBudgets log) {
  private static final LogBudgets FULL_LOG = LogBudgets.of(Self.Limits.DEFAULT);

  /// The smallest factor for the limits of log entries and memtables. With less, a group could not
  /// work on one batch while it receives the next. A heap below 64 MiB for each node may need more
  /// than its part because of this.
  private static final double MIN_SCALE = 1.0 / 32;

  /// Returns the plan for one of the nodes of this process.
  ///
  /// @throws UsageException if `--cache-size` is not valid
  static MemoryPlan of(Flags flags, int nodes) {
    return of(flags, Runtime.getRuntime().maxMemory(), nodes);
  }

  static MemoryPlan of(Flags flags, long heapBytes, int nodes) {
    long own = heapBytes / nodes;
    long clients = own / 2;
    var caches = CacheSizes.of(flags, heapBytes, nodes);
    var store = StoreLimits.forHeap(own).withCaches(caches.versions(), caches.values());
    long left = own / 8 * 7 - clients - caches.onHeap() - store.spanCacheBytes();
    double scale =
        Math.clamp((double) left / (FULL_LOG.total() + 2 * store.memtableBytes()), MIN_SCALE, 1);
    return new MemoryPlan(
        clients,
        caches,
        store.withMemtables((long) (scale * store.memtableBytes())),
        FULL_LOG.scaled(scale));
  }
}
