package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineException;
import io.quorate.store.storage.engine.Folder;
import org.jspecify.annotations.Nullable;

/// The location of a record in a value file. The encoding of a pointer begins with 00, which no
/// protobuf message does. A final byte 01 marks a change that has created its key. That byte is
/// optional: versions up to 0.7.0 neither write nor read it.
///
/// @param length the length of the whole record
record Pointer(long file, long position, int length) {
  private static final int MAX_LENGTH = 32;
  private static final int CREATION = 1;

  /// Decodes the pointer in an entry of `REV`; null if the entry is missing, or holds the value
  /// itself.
  static @Nullable Pointer in(@Nullable Bytes stored) {
    return stored != null && isPointer(stored) ? decode(new WireReader(stored.from(1))) : null;
  }

  private static boolean isPointer(Bytes stored) {
    return !stored.isEmpty() && stored.at(0) == 0;
  }

  /// Whether an entry of `REV` is a pointer that is marked as the creation of its key.
  static boolean marksCreation(Bytes stored) {
    if (!isPointer(stored)) {
      return false;
    }
    var in = new WireReader(stored.from(1));
    var _ = decode(in);
    return in.remaining() == 1 && stored.at(stored.length() - 1) == CREATION;
  }

  private static Pointer decode(WireReader in) {
    try {
      return new Pointer(in.count(), in.count(), (int) in.count());
    } catch (MalformedException e) {
      throw EngineException.damage("corrupt pointer to a value: " + e.getMessage());
    }
  }

  Bytes encode(boolean isCreation) {
    var out = new WireWriter(MAX_LENGTH);
    out.u8(0);
    out.varint(file);
    out.varint(position);
    out.varint(length);
    if (isCreation) {
      out.u8(CREATION);
    }
    return out.toBytes();
  }

  int valueLength() {
    return length - Records.HEAD;
  }

  /// Reads the first bytes of the value from its file, without verifying the checksum.
  Bytes readHead(int bytes, Folder folder) {
    return folder.read(ValueFiles.nameOf(file), position + Records.HEAD, bytes);
  }

  /// Returns the part of the file that has to be read for this record.
  ///
  /// @param place the buffer for the value. Unless it has the right length, the value gets a new
  ///   array
  Folder.Extent extent(Bytes place) {
    var body =
        place.length() == valueLength() ? place : Bytes.of(new byte[Math.max(0, valueLength())]);
    return new Folder.Extent(ValueFiles.nameOf(file), position, Records.HEAD, body);
  }

  /// Reads the value that this pointer refers to, and verifies it.
  ///
  /// @throws EngineException if the record is damaged, or belongs to another key
  Bytes read(Bytes key, Folder folder) {
    return valueIn(folder.read(ValueFiles.nameOf(file), position, length), key, folder);
  }

  /// Verifies a record that the caller has already read, and returns its value, like [#read].
  Bytes valueIn(Bytes record, Bytes key, Folder folder) {
    var value = Records.intactValue(record, key);
    if (value == null) {
      throw damage(folder);
    }
    return value;
  }

  EngineException damage(Folder folder) {
    return EngineException.damage(
        "the store cannot be read: the record at byte %s of %s is damaged"
            .formatted(position, folder.pathOf(ValueFiles.nameOf(file))));
  }
}
