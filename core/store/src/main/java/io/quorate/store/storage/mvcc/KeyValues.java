package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.proto.ProtoReader;
import io.quorate.base.proto.ProtoWriter;
import io.quorate.store.storage.engine.EngineException;

/// Encodes and decodes `mvccpb.KeyValue` messages. The store keeps one for each change and copies
/// it into responses unchanged. The key-value of a delete contains only the key and the revision.
public final class KeyValues {
  private static final int KEY = 1;
  private static final int CREATE = 2;
  private static final int MOD = 3;
  private static final int VERSION = 4;
  private static final int VALUE = 5;
  private static final int LEASE = 6;

  private KeyValues() {}

  public static int size(Bytes key, Version version, Bytes value) {
    return ProtoWriter.sizeOfBytes(key)
        + ProtoWriter.sizeOfNumber(version.create())
        + ProtoWriter.sizeOfNumber(version.mod())
        + ProtoWriter.sizeOfNumber(version.version())
        + ProtoWriter.sizeOfBytes(value)
        + ProtoWriter.sizeOfNumber(version.lease());
  }

  public static Bytes encode(Bytes key, Version version, Bytes value) {
    var out = new ProtoWriter(size(key, version, value));
    out.bytes(KEY, key);
    out.number(CREATE, version.create());
    out.number(MOD, version.mod());
    out.number(VERSION, version.version());
    out.bytes(VALUE, value);
    out.number(LEASE, version.lease());
    return out.done();
  }

  /// The key in an encoded message, as a view of its bytes.
  public static Bytes key(Bytes keyValue) {
    return bytes(keyValue, KEY);
  }

  /// Returns the key from the first bytes of an encoded `mvccpb.KeyValue`; empty if these bytes do
  /// not contain the key.
  static Bytes keyInHead(Bytes head) {
    var in = new ProtoReader(head);
    try {
      return in.next() && in.bytesField() == KEY ? in.bytes() : Bytes.EMPTY;
    } catch (MalformedException e) {
      return Bytes.EMPTY;
    }
  }

  public static Bytes value(Bytes keyValue) {
    return bytes(keyValue, VALUE);
  }

  private static Bytes bytes(Bytes keyValue, int field) {
    var in = new ProtoReader(keyValue);
    try {
      while (in.next()) {
        if (in.bytesField() == field) {
          return in.bytes();
        }
      }
      return Bytes.EMPTY;
    } catch (MalformedException e) {
      throw new EngineException("corrupt key-value: " + e.getMessage(), e);
    }
  }

  /// Whether an encoded `mvccpb.KeyValue` belongs to the change that created its key; false if the
  /// bytes are malformed.
  public static boolean isCreation(Bytes keyValue) {
    try {
      return version(keyValue, 0).isCreation();
    } catch (MalformedException e) {
      return false;
    }
  }

  /// Decodes the version from an `mvccpb.KeyValue` that the store has written.
  public static Version ofStored(Bytes keyValue) {
    try {
      return version(keyValue, 0);
    } catch (MalformedException e) {
      throw new EngineException("corrupt key-value: " + e.getMessage(), e);
    }
  }

  /// Decodes the version from an encoded `mvccpb.KeyValue`.
  ///
  /// @param sub the position of the change within its revision, which the message does not contain
  /// @throws MalformedException if the bytes are not such a message
  public static Version version(Bytes keyValue, int sub) throws MalformedException {
    long create = 0;
    long mod = 0;
    long version = 0;
    long lease = 0;
    var in = new ProtoReader(keyValue);
    while (in.next()) {
      switch (in.numberField()) {
        case CREATE -> create = in.number();
        case MOD -> mod = in.number();
        case VERSION -> version = in.number();
        case LEASE -> lease = in.number();
        default -> {}
      }
    }
    return new Version(mod, sub, create, version, lease, keyValue.length());
  }
}
