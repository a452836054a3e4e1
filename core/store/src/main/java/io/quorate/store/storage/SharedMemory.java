package io.quorate.store.storage;

import io.quorate.replica.ports.SharedBudget;
import io.quorate.store.storage.cache.CacheBudget;
import io.quorate.store.storage.cache.CacheShares;
import io.quorate.store.storage.spans.SpanBudget;
import org.jspecify.annotations.Nullable;

/// The memory budgets that the stores of a node's groups share. They apply in addition to each
/// store's own limits.
///
/// @param memtables null for the group `default`, whose memtables have only their own limit
public record SharedMemory(
    CacheBudget caches,
    CacheShares largeCaches,
    SpanBudget spans,
    @Nullable SharedBudget memtables) {
  /// Creates shared memory that allows as much for memtables and for large caches as one store with
  /// these limits may take.
  ///
  /// @param cacheBytes the limit of all small caches together
  public static SharedMemory of(StoreLimits limits, long cacheBytes) {
    return new SharedMemory(
        new CacheBudget(cacheBytes),
        new CacheShares(limits.caches(), limits.ofOneGroup().caches()),
        new SpanBudget(limits.spanCacheBytes()),
        new SharedBudget(limits.memtableBytes()));
  }

  /// Returns this shared memory as the group `default` uses it: without the shared budget for
  /// memtables.
  public SharedMemory ofDefault() {
    return new SharedMemory(caches, largeCaches, spans, null);
  }
}
