package io.quorate.server.rocksdb;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksIterator;

/// Looks up many keys that lie close together, by stepping through them with an iterator. A step
/// takes about an eighth of the time of a lookup, even of a lookup within a `multiGet`.
final class DenseLookups {
  /// The minimum number of keys for which an iterator is tried. With fewer keys, the attempt costs
  /// too much if the keys turn out to be far apart.
  private static final int MIN_KEYS = 256;

  /// The number of iterator steps that take as long as one lookup or seek.
  private static final int LOOKUP_STEPS = 8;

  /// The most deleted entries that one step may pass. After a purge, millions of them can lie
  /// between two keys, and a seek is then faster.
  static final int MAX_DELETED = 32;

  private final RocksIterator iterator;
  private final byte[] keyBuffer;

  /// The time that the iterator has saved so far compared with individual lookups, measured in
  /// iterator steps. It starts above zero, so that the iterator gets a chance.
  private int savedSteps = 4 * LOOKUP_STEPS;

  /// Prepares to look up keys of one length with an iterator.
  ///
  /// @param iterator an iterator that becomes invalid when a step passes more than [#MAX_DELETED]
  ///   deleted entries
  private DenseLookups(RocksIterator iterator, int keyLength) {
    this.iterator = iterator;
    this.keyBuffer = new byte[keyLength];
  }

  /// Whether the keys suit a lookup by iterator: there are many, they ascend, and they have the
  /// same length.
  static boolean suit(List<Bytes> keys) {
    for (int i = 1; keys.size() >= MIN_KEYS && i < keys.size(); i++) {
      var before = keys.get(i - 1);
      if (before.length() != keys.get(i).length() || before.compareTo(keys.get(i)) >= 0) {
        return false;
      }
    }
    return keys.size() >= MIN_KEYS;
  }

  /// Returns the values of the first keys. It stops when lookups would be faster, or at a key that
  /// is missing or unreadable. The caller must look the remaining keys up.
  ///
  /// @param keys keys for which [#suit] is true
  static List<Bytes> firstValues(RocksIterator iterator, List<Bytes> keys) {
    var lookups = new DenseLookups(iterator, keys.getFirst().length());
    var values = new ArrayList<Bytes>(keys.size());
    for (var key : keys) {
      if (lookups.savedSteps < 0 || !lookups.moveTo(key)) {
        break;
      }
      values.add(Bytes.of(iterator.value()));
    }
    return values;
  }

  /// Moves the iterator to a key by stepping, or by a seek if the key is not near.
  ///
  /// @return whether the iterator is on the key
  private boolean moveTo(Bytes key) {
    savedSteps += LOOKUP_STEPS;
    for (int step = 0; step < 2 * LOOKUP_STEPS && iterator.isValid(); step++) {
      savedSteps--;
      iterator.next();
      if (isOn(key)) {
        return true;
      }
    }
    savedSteps -= LOOKUP_STEPS + 1; // a seek is a little slower than a lookup
    iterator.seek(RocksView.exact(key));
    return isOn(key);
  }

  private boolean isOn(Bytes key) {
    return iterator.isValid()
        && iterator.key(keyBuffer) == key.length()
        && Arrays.equals(
            keyBuffer, 0, key.length(), key.array(), key.offset(), key.offset() + key.length());
  }
}
