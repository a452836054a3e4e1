package io.quorate.store;

import io.quorate.replica.SharedBudget;
import io.quorate.store.cache.CacheBudget;

/// The memory that the stores of many groups share, in addition to the limits of each.
public record SharedMemory(CacheBudget caches, SharedBudget memtables) {
  /// As much memory as one store with these limits may take.
  public static SharedMemory of(KvStore.Limits limits) {
    return new SharedMemory(
        new CacheBudget(limits.versionCacheBytes() + limits.valueCacheBytes()),
        new SharedBudget(limits.memtableBytes()));
  }
}
