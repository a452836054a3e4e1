package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import java.util.HashMap;
import java.util.Map;

/// Counts the bytes that each group has in the memtables of a shared engine. Any thread may use it.
///
/// RocksDB's own estimate for a range of a memtable is not good enough, because it assumes entries
/// of the average size. A few large values among many small ones would seem ten times smaller than
/// they are.
final class UnflushedParts {
  /// The length of the key prefix that names a key's group.
  private static final int START_BYTES = Integer.BYTES;

  private final Map<Bytes, Long> bytesByStart = new HashMap<>();
  private long memtableBytes;

  /// Adds the size of a batch that was just written to the count of the batch's group.
  ///
  /// @param memtableBytes the size of the active memtables after the write. It shrinks at a flush
  synchronized void onWrite(Batch batch, long bytes, long memtableBytes) {
    if (memtableBytes < this.memtableBytes) {
      clear();
    }
    this.memtableBytes = memtableBytes;
    batch.changes().stream()
        .map(change -> change.key())
        .filter(key -> key.length() >= START_BYTES)
        .findFirst()
        .ifPresent(
            key -> bytesByStart.merge(key.slice(0, START_BYTES).compact(), bytes, Long::sum));
  }

  synchronized void clear() {
    bytesByStart.clear();
  }

  synchronized long bytesOf(Bytes start) {
    return bytesByStart.getOrDefault(start, 0L);
  }
}
