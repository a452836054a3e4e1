package io.quorate.client;

import io.quorate.client.core.cache.LocalCopies;
import java.util.concurrent.atomic.LongAdder;

/// Counts what a [SharedCache] does. Many threads can count without contention.
final class CacheCounters {
  final LongAdder localHits = new LongAdder();
  final LongAdder remoteHits = new LongAdder();
  final LongAdder misses = new LongAdder();
  final LongAdder puts = new LongAdder();
  final LongAdder rejectedLoads = new LongAdder();
  final LongAdder evictions = new LongAdder();
  final LongAdder failures = new LongAdder();

  CacheStatistics statistics(LocalCopies<?> copies) {
    return new CacheStatistics(
        localHits.sum(),
        remoteHits.sum(),
        misses.sum(),
        puts.sum(),
        rejectedLoads.sum(),
        evictions.sum(),
        failures.sum(),
        copies.size(),
        copies.bytes(),
        copies.displaced());
  }
}
