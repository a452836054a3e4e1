package io.quorate.client;

import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/// Immutable bytes: a key or a value.
public final class ByteSequence {
  public static final ByteSequence EMPTY = new ByteSequence(new byte[0]);

  /// The order of keys in the store.
  static final Comparator<ByteSequence> ORDER =
      (one, other) -> Arrays.compareUnsigned(one.bytes, other.bytes);

  private final byte[] bytes;

  private ByteSequence(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Returns a sequence that holds a copy of the given bytes.
  public static ByteSequence of(byte[] bytes) {
    return new ByteSequence(bytes.clone());
  }

  /// Encodes the text as UTF-8.
  ///
  /// @throws IllegalArgumentException if the text has an unpaired surrogate. UTF-8 cannot encode
  ///   it, and replacing it would give different keys the same bytes.
  public static ByteSequence of(String text) {
    try {
      var encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      var bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return new ByteSequence(bytes);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "the text has an unpaired surrogate, which UTF-8 cannot encode", e);
    }
  }

  public int length() {
    return bytes.length;
  }

  public byte[] toByteArray() {
    return bytes.clone();
  }

  /// Returns the end of the range of keys that have this prefix, which is the smallest sequence
  /// after all of those keys. If there is no such sequence, returns a single zero byte, which etcd
  /// reads as "no end".
  public ByteSequence prefixEnd() {
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (bytes[i] != (byte) 0xff) {
        var end = Arrays.copyOf(bytes, i + 1);
        end[i]++;
        return new ByteSequence(end);
      }
    }
    return new ByteSequence(new byte[1]);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteSequence that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /// Decodes the bytes as UTF-8.
  @Override
  public String toString() {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
