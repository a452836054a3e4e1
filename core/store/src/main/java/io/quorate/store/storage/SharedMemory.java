package io.quorate.store.storage;

import io.quorate.replica.ports.SharedBudget;
import io.quorate.store.storage.cache.CacheBudget;

/// The memory that the stores of many groups share, in addition to the limits of each.
public record SharedMemory(CacheBudget caches, SharedBudget memtables) {
  /// As much memory for memtables as one store with these limits may take.
  ///
  /// @param cacheBytes the limit of all caches together
  public static SharedMemory of(StoreLimits limits, long cacheBytes) {
    return new SharedMemory(new CacheBudget(cacheBytes), new SharedBudget(limits.memtableBytes()));
  }
}
