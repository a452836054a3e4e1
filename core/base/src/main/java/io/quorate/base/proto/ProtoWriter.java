package io.quorate.base.proto;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;

/// Encodes a protobuf message into an array of exactly the right size, which the caller computes
/// first.
///
/// Supports field numbers up to 15, whose tags take one byte; the store needs no others. Numbers
/// and bytes with their default value are omitted, messages never are.
public final class ProtoWriter {
  private static final int LENGTH = 2;

  private final byte[] array;
  private int at;

  public ProtoWriter(int size) {
    array = new byte[size];
  }

  public static int sizeOfNumber(long value) {
    return value == 0 ? 0 : 1 + WireWriter.varintLength(value);
  }

  public static int sizeOfBytes(Bytes value) {
    return value.isEmpty() ? 0 : (int) sizeOfMessage(value.length());
  }

  /// The size of a field with a message of `length` bytes.
  public static long sizeOfMessage(long length) {
    return 1 + WireWriter.varintLength(length) + length;
  }

  private void varint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      array[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    array[at++] = (byte) rest;
  }

  public void number(int field, long value) {
    if (value != 0) {
      array[at++] = (byte) (field << 3);
      varint(value);
    }
  }

  public void flag(int field, boolean value) {
    number(field, value ? 1 : 0);
  }

  public void bytes(int field, Bytes value) {
    if (!value.isEmpty()) {
      message(field, value);
    }
  }

  public void message(int field, Bytes encoded) {
    begin(field, encoded.length());
    raw(encoded);
  }

  /// Starts a message field. The caller has to write its `length` bytes next.
  public void begin(int field, int length) {
    array[at++] = (byte) (field << 3 | LENGTH);
    varint(length);
  }

  /// Adds a message field, and returns the place that the caller has to fill with its bytes.
  public Bytes reserve(int field, int length) {
    begin(field, length);
    at += length;
    return Bytes.of(array, at - length, length);
  }

  public void raw(Bytes bytes) {
    System.arraycopy(bytes.array(), bytes.offset(), array, at, bytes.length());
    at += bytes.length();
  }

  public Bytes done() {
    require(at == array.length, "wrote %d bytes of %d", at, array.length);
    return Bytes.of(array);
  }
}
