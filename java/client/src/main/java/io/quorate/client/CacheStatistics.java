package io.quorate.client;

/// The counters of one [SharedCache] in this program, since it was built.
///
/// @param localHits lookups that a local copy answered
/// @param remoteHits lookups that a node answered with a value
/// @param misses lookups without a value, including those that failed
/// @param puts values that were stored, after a load or by [SharedCache#put]
/// @param rejectedLoads loaded values that were not stored, because they may have been outdated or
///   another caller was faster
/// @param evictions calls of [SharedCache#evict] and [SharedCache#clear] that have succeeded
/// @param failures operations that failed, and stored values that the codec could not read
/// @param localEntries the number of local copies
/// @param localBytes their size, as [CacheBuilder#maxLocalBytes] counts it
/// @param displacedCopies local copies that were dropped to make room
public record CacheStatistics(
    long localHits,
    long remoteHits,
    long misses,
    long puts,
    long rejectedLoads,
    long evictions,
    long failures,
    long localEntries,
    long localBytes,
    long displacedCopies) {

  /// All lookups that found a value.
  public long hits() {
    return localHits + remoteHits;
  }
}
