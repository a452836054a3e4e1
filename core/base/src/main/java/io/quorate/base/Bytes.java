package io.quorate.base;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An immutable byte string: a view of an array that no longer changes.
///
/// Slices share the array, so the content of a network or journal frame is not copied. The order is
/// lexicographic by unsigned bytes.
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

  private final byte[] array;
  private final int offset;
  private final int length;

  private Bytes(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /// Returns a view of the whole array, without copying it. The array must not change afterwards.
  public static Bytes of(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
  }

  /// Returns a view of a part of the array, without copying it. The array must not change
  /// afterwards.
  public static Bytes of(byte[] array, int offset, int length) {
    if (offset < 0 || length < 0 || offset > array.length - length) {
      throw new IndexOutOfBoundsException(
          "bytes " + offset + " + " + length + " of " + array.length);
    }
    return length == 0 ? EMPTY : new Bytes(array, offset, length);
  }

  public static Bytes utf8(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  public byte at(int index) {
    if (index < 0 || index >= length) {
      throw new IndexOutOfBoundsException("byte " + index + " of " + length);
    }
    return array[offset + index];
  }

  public Bytes slice(int from, int count) {
    if (from < 0 || count < 0 || from > length - count) {
      throw new IndexOutOfBoundsException("bytes " + from + " + " + count + " of " + length);
    }
    return of(array, offset + from, count);
  }

  public Bytes from(int start) {
    return slice(start, length - start);
  }

  /// The underlying array. Callers must not write to it.
  public byte[] array() {
    return array;
  }

  /// The offset of the first byte in [#array()].
  public int offset() {
    return offset;
  }

  public byte[] toArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /// Returns these bytes in an array of exactly their length, and copies them only if necessary. A
  /// small slice then does not keep a large frame in memory.
  public Bytes compact() {
    return length == array.length ? this : of(toArray());
  }

  /// Like [#compact], but does not copy a slice that fills at least half of its array. So the
  /// result takes at most twice its length in memory.
  public Bytes detach() {
    return length >= array.length - length ? this : compact();
  }

  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(array, offset, length).asReadOnlyBuffer();
  }

  /// Returns the concatenation of these bytes and `next`. It copies only if neither is empty.
  public Bytes concat(Bytes next) {
    if (isEmpty() || next.isEmpty()) {
      return isEmpty() ? next : this;
    }
    var joined = new byte[length + next.length];
    System.arraycopy(array, offset, joined, 0, length);
    System.arraycopy(next.array, next.offset, joined, length, next.length);
    return of(joined);
  }

  public boolean startsWith(Bytes prefix) {
    return length >= prefix.length
        && Arrays.equals(
            array,
            offset,
            offset + prefix.length,
            prefix.array,
            prefix.offset,
            prefix.offset + prefix.length);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that
        && Arrays.equals(
            array, offset, offset + length, that.array, that.offset, that.offset + that.length);
  }

  @Override
  public int hashCode() {
    int hash = 1;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + array[i];
    }
    return hash;
  }

  /// The text for logs and errors. Bytes that are not printable appear as `\xNN`, and at most 64
  /// bytes are shown.
  @Override
  public String toString() {
    var text = new StringBuilder();
    for (int i = 0; i < Math.min(length, 64); i++) {
      int b = array[offset + i] & 0xff;
      if (b >= 0x20 && b < 0x7f && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x")
            .append(Character.forDigit(b >> 4, 16))
            .append(Character.forDigit(b & 15, 16));
      }
    }
    if (length > 64) {
      text.append("… (").append(length).append(" bytes)");
    }
    return text.toString();
  }

  public String toUtf8() {
    return new String(array, offset, length, StandardCharsets.UTF_8);
  }

  /// The smallest key that is greater than all keys with these bytes as their prefix; null if there
  /// is none.
  public @Nullable Bytes endOfPrefix() {
    int kept = length();
    while (kept > 0 && at(kept - 1) == (byte) 0xff) {
      kept--;
    }
    if (kept == 0) {
      return null;
    }
    var end = slice(0, kept).toArray();
    end[kept - 1]++;
    return Bytes.of(end);
  }
}
