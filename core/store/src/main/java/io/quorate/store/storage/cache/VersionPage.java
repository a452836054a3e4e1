package io.quorate.store.storage.cache;

import io.quorate.base.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The layout of a page of the [VersionCache]. A page is a plain array, which saves an object.
///
/// A page starts with the number of its records and their total length. A header for each record
/// follows, oldest first. The records fill the page from its end, in the same order and without
/// gaps. Each is a key and its version. A search thus reads only the headers and one record. That
/// matters in a large cache, where each further CPU cache line that is read would be a cache miss.
final class VersionPage {
  /// The size of a record's header. A header holds a part of the key's hash, the length of the key
  /// and the length of the record. The part of the hash avoids most comparisons with other keys.
  private static final int HEADER = Integer.BYTES;

  private static final int LENGTH_BITS = 11;
  private static final int LENGTH = (1 << LENGTH_BITS) - 1;
  private static final int MISSING = -1;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  /// The empty page with which all pages begin. It is shared, and never written to.
  static final byte[] EMPTY = new byte[HEADER];

  private VersionPage() {}

  private static int count(byte[] page) {
    return (int) INT.get(page, 0) >>> Short.SIZE;
  }

  private static int recordBytes(byte[] page) {
    return (int) INT.get(page, 0) & 0xffff;
  }

  private static void setContent(byte[] page, int count, int recordBytes) {
    INT.set(page, 0, count << Short.SIZE | recordBytes);
  }

  private static int headerAt(int index) {
    return HEADER + index * HEADER;
  }

  private static int header(byte[] page, int index) {
    return (int) INT.get(page, headerAt(index));
  }

  /// Returns the bits of a record's header that identify its key: the hash and the key's length,
  /// without the record's length.
  private static int mark(int hash, int keyLength) {
    return (hash << (2 * LENGTH_BITS)) | (keyLength << LENGTH_BITS);
  }

  /// The total length of the page's records before the given index.
  private static int bytesBefore(byte[] page, int index) {
    int bytes = 0;
    for (int i = 0; i < index; i++) {
      bytes += header(page, i) & LENGTH;
    }
    return bytes;
  }

  /// Returns the index of a key's record in the page, or [#MISSING] if the page does not hold the
  /// key.
  private static int find(byte[] page, int hash, Bytes key) {
    int mark = mark(hash, key.length());
    int start = page.length;
    for (int i = 0, count = count(page); i < count; i++) {
      int header = header(page, i);
      start -= header & LENGTH;
      if ((header & ~LENGTH) == mark
          && Arrays.equals(
              page,
              start,
              start + key.length(),
              key.array(),
              key.offset(),
              key.offset() + key.length())) {
        return i;
      }
    }
    return MISSING;
  }

  /// Returns the encoded version of a key, or null if the page does not hold the key. The result is
  /// valid only until the page changes.
  static @Nullable Bytes get(byte[] page, int hash, Bytes key) {
    int index = find(page, hash, key);
    return index == MISSING
        ? null
        : Bytes.of(page, page.length - bytesBefore(page, index + 1), header(page, index) & LENGTH)
            .from(key.length());
  }

  /// The length that a page needs for one more record.
  static int lengthWith(byte[] page, int recordLength) {
    return headerAt(count(page) + 1) + recordBytes(page) + recordLength;
  }

  /// Returns a longer copy of a page, with the same records.
  static byte[] grown(byte[] page, int length) {
    var grown = new byte[length];
    int bytes = recordBytes(page);
    System.arraycopy(page, 0, grown, 0, headerAt(count(page)));
    System.arraycopy(page, page.length - bytes, grown, length - bytes, bytes);
    return grown;
  }

  /// Adds the record of a key that the page lacks. The oldest records are evicted if there is no
  /// room.
  static void add(byte[] page, int hash, int keyLength, Bytes record) {
    int evicted = 0;
    for (int excess = lengthWith(page, record.length()) - page.length; excess > 0; evicted++) {
      excess -= HEADER + (header(page, evicted) & LENGTH);
    }
    if (evicted > 0) {
      remove(page, 0, evicted);
    }
    int count = count(page);
    int bytes = recordBytes(page) + record.length();
    INT.set(page, headerAt(count), mark(hash, keyLength) | record.length());
    System.arraycopy(record.array(), record.offset(), page, page.length - bytes, record.length());
    setContent(page, count + 1, bytes);
  }

  static void remove(byte[] page, int hash, Bytes key) {
    int index = find(page, hash, key);
    if (index != MISSING) {
      remove(page, index, index + 1);
    }
  }

  /// Removes the records from one index (inclusive) to another (exclusive).
  private static void remove(byte[] page, int from, int to) {
    int count = count(page);
    int bytes = recordBytes(page);
    int upToEnd = bytesBefore(page, to);
    int removed = upToEnd - bytesBefore(page, from);
    int lowest = page.length - bytes;
    System.arraycopy(page, lowest, page, lowest + removed, bytes - upToEnd);
    System.arraycopy(page, headerAt(to), page, headerAt(from), (count - to) * HEADER);
    setContent(page, count - (to - from), bytes - removed);
  }
}
