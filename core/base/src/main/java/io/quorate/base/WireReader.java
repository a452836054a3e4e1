package io.quorate.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Decodes the output of a [WireWriter].
public final class WireReader {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] array;
  private final int limit;
  private int at;

  public WireReader(Bytes bytes) {
    array = bytes.array();
    at = bytes.offset();
    limit = at + bytes.length();
  }

  public int remaining() {
    return limit - at;
  }

  public void expectEnd() throws MalformedException {
    if (at != limit) {
      throw new MalformedException(remaining() + " surplus bytes at the end");
    }
  }

  private int take(int count) throws MalformedException {
    if (count > limit - at) {
      throw new MalformedException("ends " + (count - remaining()) + " bytes too early");
    }
    int start = at;
    at += count;
    return start;
  }

  public int u8() throws MalformedException {
    return array[take(1)] & 0xff;
  }

  public boolean bool() throws MalformedException {
    int value = u8();
    if (value > 1) {
      throw new MalformedException("neither true nor false: " + value);
    }
    return value == 1;
  }

  public int u32() throws MalformedException {
    return (int) INT.get(array, take(4));
  }

  public long u64() throws MalformedException {
    return (long) LONG.get(array, take(8));
  }

  /// Reads a number that [WireWriter#varint] has written. It may be any 64-bit value.
  public long varint() throws MalformedException {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      byte b = array[take(1)];
      if (shift == 63 && (b & 0xfe) != 0) {
        break;
      }
      value |= (long) (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw new MalformedException("a number of more than 64 bits");
  }

  /// Reads a count or an index, which is never negative.
  public long count() throws MalformedException {
    long value = varint();
    if (value < 0) {
      throw new MalformedException("a count above 2^63: " + Long.toUnsignedString(value));
    }
    return value;
  }

  /// Reads the number of elements that follow. Each needs at least `bytesEach` of the remaining
  /// bytes.
  public int size(int bytesEach) throws MalformedException {
    long value = varint();
    if (value < 0 || value > remaining() / bytesEach) {
      throw new MalformedException(
          "claims " + Long.toUnsignedString(value) + " items in " + remaining() + " bytes");
    }
    return (int) value;
  }

  /// Reads a length, and then that many bytes. The result shares the array of the source.
  public Bytes bytes() throws MalformedException {
    return raw(size(1));
  }

  public Bytes raw(int count) throws MalformedException {
    if (count < 0) {
      throw new MalformedException("a negative length: " + count);
    }
    return Bytes.of(array, take(count), count);
  }

  public String string() throws MalformedException {
    var bytes = bytes();
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()))
          .toString();
    } catch (CharacterCodingException e) {
      throw new MalformedException("text that is not UTF-8: " + bytes);
    }
  }

  /// Reads a count, and then that many strings.
  public List<String> strings() throws MalformedException {
    return list(1, WireReader::string);
  }

  /// Reads a count, and then that many items. The list cannot be changed.
  ///
  /// @param bytesEach the minimum size of an encoded item; see [#size]
  public <T> List<T> list(int bytesEach, Codec.Reader<T> item) throws MalformedException {
    var items = new ArrayList<T>();
    for (int left = size(bytesEach); left > 0; left--) {
      items.add(item.read(this));
    }
    return List.copyOf(items);
  }
}
