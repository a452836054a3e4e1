package io.quorate.store.storage;

import io.quorate.store.storage.cache.CacheShares;
import io.quorate.store.storage.values.ValueLog;

/// Every limit of the store.
///
/// @param memtableBytes above this size of the memtables, no further command is applied
/// @param versionCacheBytes size of the cache of live versions
/// @param valueCacheBytes size of the cache of frequently read values
/// @param flushCommands flush a memtable after this many commands
/// @param flushBytes flush a memtable at this size
/// @param responseBytes maximum size of a response, and of all responses to the commands of one
///   entry together. At most 1 GiB, because gRPC cannot carry more than 2 GiB
/// @param loopKeys how many keys a command may scan on the loop. A larger command is prepared by
///   the reader
/// @param valueFiles which values go to files of their own
public record StoreLimits(
    long memtableBytes,
    long versionCacheBytes,
    long valueCacheBytes,
    int flushCommands,
    long flushBytes,
    long responseBytes,
    int loopKeys,
    ValueLog.Sizes valueFiles) {
  private static final long MIN_RESPONSE_BYTES = 16 << 20;
  private static final long MAX_RESPONSE_BYTES = 1 << 30;

  private static final long VERSION_CACHE_BYTES = 4 << 20;

  public static final StoreLimits DEFAULT =
      new StoreLimits(
          /* memtableBytes= */ 16 << 20,
          VERSION_CACHE_BYTES,
          /* valueCacheBytes= */ 16 << 20,
          /* flushCommands= */ 1024,
          /* flushBytes= */ 1 << 20,
          MIN_RESPONSE_BYTES,
          /* loopKeys= */ 1000);

  public StoreLimits {
    if (responseBytes > MAX_RESPONSE_BYTES) {
      throw new IllegalArgumentException(
          "responses of %s bytes: the maximum is %s".formatted(responseBytes, MAX_RESPONSE_BYTES));
    }
  }

  /// Creates limits that use the default sizes of value files.
  public StoreLimits(
      long memtableBytes,
      long versionCacheBytes,
      long valueCacheBytes,
      int flushCommands,
      long flushBytes,
      long responseBytes,
      int loopKeys) {
    this(
        memtableBytes,
        versionCacheBytes,
        valueCacheBytes,
        flushCommands,
        flushBytes,
        responseBytes,
        loopKeys,
        ValueLog.Sizes.DEFAULT);
  }

  /// The number of keys in a new span, which is a key range whose count of live keys the store
  /// keeps in memory. The number is small enough that a short read can scan the spans at both ends
  /// of its range.
  int spanKeys() {
    return Math.max(1, loopKeys / 8);
  }

  /// The memory in which all groups together may cache the keys of scanned key ranges (spans): by
  /// default, 1/32 of the heap.
  public long spanCacheBytes() {
    return responseBytes / 4;
  }

  /// The maximum work of a read that counts as short, measured in steps of an engine's cursor. With
  /// the default limits, that much work takes less than a millisecond.
  public long shortReadSteps() {
    return 64L + loopKeys;
  }

  /// Returns the size in bytes of one piece of the history that the corruption check hashes at a
  /// time. Hashing a piece is about as much work as one flush.
  public long checkPieceBytes() {
    return flushBytes;
  }

  CacheShares.Size caches() {
    return new CacheShares.Size(versionCacheBytes, valueCacheBytes);
  }

  /// Returns the limits for one of many groups, derived from these limits. The group's caches may
  /// grow beyond them: see [CacheShares].
  public StoreLimits ofOneGroup() {
    return new StoreLimits(
        memtableBytes / 4,
        Math.min(versionCacheBytes / 4, VERSION_CACHE_BYTES),
        valueCacheBytes / 16,
        flushCommands,
        flushBytes,
        responseBytes,
        loopKeys,
        valueFiles);
  }

  /// Returns a copy of these limits with different cache sizes.
  public StoreLimits withCaches(long versionBytes, long valueBytes) {
    return new StoreLimits(
        memtableBytes,
        versionBytes,
        valueBytes,
        flushCommands,
        flushBytes,
        responseBytes,
        loopKeys,
        valueFiles);
  }

  /// Returns a copy of these limits with another limit for the memtables.
  public StoreLimits withMemtables(long bytes) {
    return new StoreLimits(
        bytes,
        versionCacheBytes,
        valueCacheBytes,
        flushCommands,
        Math.min(flushBytes, bytes / 2),
        responseBytes,
        loopKeys,
        valueFiles);
  }

  /// Limits for a node with this much heap. A response may take an eighth of it, because it exists
  /// twice while it is encoded, and several may be encoded at a time.
  public static StoreLimits forHeap(long heapBytes) {
    return new StoreLimits(
        DEFAULT.memtableBytes,
        DEFAULT.versionCacheBytes,
        DEFAULT.valueCacheBytes,
        DEFAULT.flushCommands,
        DEFAULT.flushBytes,
        Math.clamp(heapBytes / 8, MIN_RESPONSE_BYTES, MAX_RESPONSE_BYTES),
        DEFAULT.loopKeys);
  }
}
