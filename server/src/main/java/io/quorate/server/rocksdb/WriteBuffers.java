package io.quorate.server.rocksdb;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// Frees the memtables of idle databases before they fill the memory that all databases share.
///
/// When that memory is full, RocksDB flushes only the database that is being written. If idle
/// databases held most of it, each write would cause a flush.
final class WriteBuffers {
  private final long limitBytes;

  /// The size of each database's active memtables after its last write.
  private final Map<RocksEngine, Long> sizes = new HashMap<>();

  WriteBuffers(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Flushes the database with the largest memtables if the memtables of all databases together
  /// exceed five eighths of the limit, unless that database is the one being written. RocksDB
  /// begins its own flushes at seven eighths.
  synchronized void afterWrite(RocksEngine writer, long activeBytes) {
    sizes.keySet().removeIf(RocksEngine::isClosed);
    sizes.put(writer, activeBytes);
    if (sizes.values().stream().mapToLong(Long::longValue).sum() > limitBytes * 5 / 8) {
      var largest = Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()).getKey();
      if (!largest.equals(writer)) {
        sizes.remove(largest);
        largest.beginFlush();
      }
    }
  }
}
