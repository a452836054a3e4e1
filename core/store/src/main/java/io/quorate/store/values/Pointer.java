package io.quorate.store.values;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.engine.EngineException;
import io.quorate.store.engine.Folder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The place of a value in a file. Its encoding begins with 00, which no protobuf message does.
///
/// @param position that of the value, after the head of its record
/// @param checksum the CRC-32C of the value
record Pointer(long file, long position, int length, int checksum) {
  private static final int MAX_LENGTH = 32;

  /// Decodes an entry of `REV`; null if it is missing or the value itself.
  static @Nullable Pointer in(@Nullable Bytes stored) {
    if (stored == null || stored.isEmpty() || stored.at(0) != 0) {
      return null;
    }
    try {
      var in = new WireReader(stored.from(1));
      return new Pointer(in.count(), in.count(), (int) in.count(), in.u32());
    } catch (MalformedException e) {
      throw EngineException.damage("corrupt pointer to a value: " + e.getMessage());
    }
  }

  Bytes encode() {
    var out = new WireWriter(MAX_LENGTH);
    out.u8(0);
    out.varint(file);
    out.varint(position);
    out.varint(length);
    out.u32(checksum);
    return out.toBytes();
  }

  static int checksumOf(Bytes value) {
    var crc = new CRC32C();
    crc.update(value.array(), value.offset(), value.length());
    return (int) crc.getValue();
  }

  /// @throws EngineException if the value is damaged
  Bytes read(Folder folder) {
    return verified(folder.read(ValueFiles.nameOf(file), position, length));
  }

  /// @throws EngineException if these bytes are not the value
  Bytes verified(Bytes value) {
    if (value.length() != length || checksumOf(value) != checksum) {
      throw EngineException.damage(
          "the store cannot be read: the value at byte %s of %s has a wrong checksum"
              .formatted(position, ValueFiles.nameOf(file)));
    }
    return value;
  }
}
