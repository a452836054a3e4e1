package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.mvcc.Layout;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rocksdb.LiveFileMetaData;

/// Counts the long keys that an engine keeps in memory. Any thread may use it.
///
/// RocksDB keeps the first and the last key of each file outside its cache, in several copies. No
/// option changes that. So keys of 1 MB would take as much memory as disk space. For keys that are
/// not [long][Layout#LONG_KEY_BYTES], the copies take about 1 % of the size of their files.
final class LongKeys {
  /// The approximate minimum number of bytes that a flush writes for each key that becomes the
  /// first or the last key of a file. A long key's length divided by this number estimates the
  /// chance that it becomes such a key.
  private static final int BYTES_PER_FILE_END = 4 << 20;

  /// The length of the key prefix that names a key's group, if several groups share the engine.
  private static final int START_BYTES = Integer.BYTES;

  private final Map<Bytes, Long> bytesByStart = new HashMap<>();

  /// Returns the total length of the long keys that are the first or the last key of a file.
  ///
  /// @param counts selects the keys to count by their first bytes
  synchronized long bytes(Predicate<Bytes> counts) {
    return bytesByStart.entrySet().stream()
        .filter(each -> counts.test(each.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /// Adds an estimate for the long keys of a batch, because the next measurement is up to a second
  /// away.
  void onWrite(Batch batch) {
    for (var change : batch.changes()) {
      long length = change.key().length();
      if (length > Layout.LONG_KEY_BYTES) {
        add(change.key().toArray(), expectedBytes(length));
      }
    }
  }

  /// What a new key adds on average.
  static long expectedBytes(long length) {
    return length * length / BYTES_PER_FILE_END;
  }

  synchronized void measure(List<LiveFileMetaData> files) {
    bytesByStart.clear();
    files.stream()
        .flatMap(file -> Stream.of(file.smallestKey(), file.largestKey()))
        .filter(key -> key.length > Layout.LONG_KEY_BYTES)
        .forEach(key -> add(key, key.length));
  }

  private synchronized void add(byte[] key, long bytes) {
    bytesByStart.merge(Bytes.of(Arrays.copyOf(key, START_BYTES)), bytes, Long::sum);
  }
}
