package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.Folder;
import io.quorate.store.storage.mvcc.Layout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The records of a value file.
///
/// | bytes | what |
/// | --- | --- |
/// | 4 | CRC-32C of the rest of the record |
/// | 4 | length of the value |
/// | 12 | its key in `REV` |
/// | | the value |
final class Records {
  private static final int LENGTH = Integer.BYTES;
  private static final int KEY = LENGTH + Integer.BYTES;

  /// The length of a record without its value.
  static final int HEAD = KEY + Layout.REVISION_LENGTH;

  private Records() {}

  static void write(Bytes key, Bytes value, WireWriter out) {
    int start = out.length();
    out.u32(0);
    out.u32(value.length());
    out.raw(key);
    out.raw(value);
    out.u32At(start, checksum(Bytes.of(out.array(), start, HEAD), value));
  }

  private static int checksum(Bytes head, Bytes value) {
    var crc = new CRC32C();
    crc.update(head.array(), head.offset() + LENGTH, HEAD - LENGTH);
    crc.update(value.array(), value.offset(), value.length());
    return (int) crc.getValue();
  }

  private static int number(Bytes record, int at) {
    return record.slice(at, Integer.BYTES).asByteBuffer().getInt();
  }

  /// Returns the length of the record that begins with these bytes, which must include the record's
  /// head.
  static long length(Bytes start) {
    return HEAD + Integer.toUnsignedLong(number(start, LENGTH));
  }

  /// The records of a file from a position on; none if no whole record begins there.
  ///
  /// @param end the length of the file
  /// @param bytes how much of the file to read; more if the first record is larger
  static List<Bytes> read(Folder folder, long file, long position, long end, int bytes) {
    var name = ValueFiles.nameOf(file);
    long left = Math.min(end - position, Integer.MAX_VALUE);
    var head = folder.read(name, position, HEAD);
    if (head.length() < HEAD || length(head) > left) {
      return List.of();
    }
    var rest = folder.read(name, position, (int) Math.clamp(bytes, length(head), left));
    var records = new ArrayList<Bytes>();
    while (rest.length() >= HEAD && length(rest) <= rest.length()) {
      records.add(rest.slice(0, (int) length(rest)));
      rest = rest.from(records.getLast().length());
    }
    return Collections.unmodifiableList(records);
  }

  static Bytes key(Bytes record) {
    return record.slice(KEY, Layout.REVISION_LENGTH);
  }

  static Bytes value(Bytes record) {
    return record.from(HEAD);
  }

  /// The value of a record; null unless it [is intact][#isIntact].
  static @Nullable Bytes intactValue(Bytes record, Bytes key) {
    return isIntact(record, key) ? value(record) : null;
  }

  /// Whether these bytes are exactly one undamaged record, which has this key.
  static boolean isIntact(Bytes record, Bytes key) {
    return record.length() >= HEAD && isIntact(record.slice(0, HEAD), value(record), key);
  }

  /// Whether a separately read head and value form exactly one undamaged record, which has this
  /// key.
  static boolean isIntact(Bytes head, Bytes value, Bytes key) {
    return head.length() == HEAD
        && length(head) - HEAD == value.length()
        && key(head).equals(key)
        && number(head, 0) == checksum(head, value);
  }
}
