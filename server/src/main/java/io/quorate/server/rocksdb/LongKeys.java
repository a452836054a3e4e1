package io.quorate.server.rocksdb;

import io.quorate.store.storage.engine.Batch;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.LiveFileMetaData;

/// Counts the long keys that an engine keeps in memory. Any thread may use it.
///
/// RocksDB keeps the first and the last key of each file outside its cache, in several copies. No
/// option changes that. So keys of 1 MB would take as much memory as disk space.
final class LongKeys {
  /// Shorter keys take about 1 % of their files' size in this way.
  static final int MIN_BYTES = 32 << 10;

  /// A flush writes at least about this much for each first or last key.
  private static final int BYTES_PER_FILE_END = 4 << 20;

  private final AtomicLong bytes = new AtomicLong();

  /// The length of the long keys at the ends of all files.
  long bytes() {
    return bytes.get();
  }

  /// Adds what a batch will probably contribute, because a measurement is up to a second away.
  void onWrite(Batch batch) {
    for (var change : batch.changes()) {
      long length = change.key().length();
      if (length > MIN_BYTES) {
        bytes.addAndGet(length * length / BYTES_PER_FILE_END);
      }
    }
  }

  void measure(List<LiveFileMetaData> files) {
    bytes.set(
        files.stream().mapToLong(file -> of(file.smallestKey()) + of(file.largestKey())).sum());
  }

  private static long of(byte[] key) {
    return key.length > MIN_BYTES ? key.length : 0;
  }
}
