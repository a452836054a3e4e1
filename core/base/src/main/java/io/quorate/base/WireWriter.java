package io.quorate.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/// Encodes values into a growing array. It can be reused after [#clear()] when the array is no
/// longer in use.
public final class WireWriter {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] array;
  private int length;

  public WireWriter() {
    this(64);
  }

  public WireWriter(int capacity) {
    array = new byte[capacity];
  }

  public int length() {
    return length;
  }

  /// The underlying array. Valid up to [#length()] and until the next write.
  public byte[] array() {
    return array;
  }

  public void clear() {
    length = 0;
  }

  /// Drops the bytes after `length`.
  public void truncate(int length) {
    if (length < 0 || length > this.length) {
      throw new IndexOutOfBoundsException("truncate to " + length + " of " + this.length);
    }
    this.length = length;
  }

  /// A copy of the written bytes.
  public Bytes toBytes() {
    return Bytes.of(Arrays.copyOf(array, length));
  }

  private int reserve(int count) {
    int at = length;
    int needed = Math.addExact(at, count);
    if (needed > array.length) {
      array = Arrays.copyOf(array, Math.max(needed, array.length + (array.length >> 1) + 16));
    }
    length = needed;
    return at;
  }

  public void u8(int value) {
    int at = reserve(1);
    array[at] = (byte) value;
  }

  public void bool(boolean value) {
    u8(value ? 1 : 0);
  }

  public void u32(int value) {
    int at = reserve(4);
    INT.set(array, at, value);
  }

  public void u64(long value) {
    int at = reserve(8);
    LONG.set(array, at, value);
  }

  /// Overwrites four bytes, for lengths and checksums that are known only at the end.
  public void u32At(int at, int value) {
    if (at < 0 || at > length - 4) {
      throw new IndexOutOfBoundsException("u32 at " + at + " of " + length);
    }
    INT.set(array, at, value);
  }

  /// Writes a number as unsigned LEB128, which takes one byte for values up to 127 and ten bytes
  /// for a negative number.
  public void varint(long value) {
    int at = reserve(10);
    while ((value & ~0x7fL) != 0) {
      array[at++] = (byte) (value | 0x80);
      value >>>= 7;
    }
    array[at++] = (byte) value;
    length = at;
  }

  /// The number of bytes that [#varint] writes for a value.
  public static int varintLength(long value) {
    return 1 + (63 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /// Writes the bytes without a length.
  public void raw(Bytes bytes) {
    raw(bytes.array(), bytes.offset(), bytes.length());
  }

  public void raw(byte[] bytes, int offset, int count) {
    int at = reserve(count);
    System.arraycopy(bytes, offset, array, at, count);
  }

  /// Writes a length and the bytes.
  public void bytes(Bytes bytes) {
    varint(bytes.length());
    raw(bytes);
  }

  public void string(String text) {
    bytes(Bytes.utf8(text));
  }

  /// Writes the number of strings, and each of them.
  public void strings(List<String> strings) {
    list(strings, (each, out) -> out.string(each));
  }

  /// Writes the number of items, and then each item.
  public <T> void list(Collection<T> items, BiConsumer<T, WireWriter> item) {
    varint(items.size());
    for (var each : items) {
      item.accept(each, this);
    }
  }

  public void zeros(int count) {
    int at = reserve(count);
    Arrays.fill(array, at, at + count, (byte) 0);
  }
}
