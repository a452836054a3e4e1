package io.quorate.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// Converts values to bytes and back. The bytes outlive the program, so later versions of a codec
/// must read what earlier ones wrote. Several threads may call a codec at once.
public interface Codec<T> {
  /// Encodes a `Long` as eight bytes, the most significant first.
  Codec<Long> LONG = ofFields((out, value) -> out.writeLong(value), DataInputStream::readLong);

  /// Encodes a string as UTF-8. This codec refuses a string with an unpaired surrogate, and bytes
  /// that are not UTF-8.
  Codec<String> STRING = of(Codec::toUtf8, Codec::fromUtf8);

  /// Passes byte arrays through unchanged, as copies.
  Codec<byte[]> BYTES = of(byte[]::clone, byte[]::clone);

  /// Converts a value to bytes.
  ///
  /// @throws RuntimeException if the value has no encoding
  byte[] encode(T value);

  /// Converts bytes back to a value.
  ///
  /// @throws RuntimeException if the bytes are not the encoding of a value
  T decode(byte[] bytes);

  /// Writes the fields of a value.
  @FunctionalInterface
  interface Writer<T> {
    void write(DataOutputStream out, T value) throws IOException;
  }

  /// Reads the fields of a value, in the order in which they were written.
  @FunctionalInterface
  interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  /// Returns a codec made of an encoding and a decoding function, such as the functions of a JSON
  /// library.
  static <T> Codec<T> of(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decoder.apply(bytes);
      }
    };
  }

  /// Returns a codec that writes and reads field by field. Decoding fails if bytes are left over.
  static <T> Codec<T> ofFields(Writer<T> writer, Reader<T> reader) {
    return of(value -> writeFields(writer, value), bytes -> readFields(reader, bytes));
  }

  private static <T> byte[] writeFields(Writer<T> writer, T value) {
    var bytes = new ByteArrayOutputStream();
    try {
      writer.write(new DataOutputStream(bytes), value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static <T> T readFields(Reader<T> reader, byte[] bytes) {
    var in = new ByteArrayInputStream(bytes);
    T value;
    try {
      value = reader.read(new DataInputStream(in));
    } catch (IOException e) {
      throw new IllegalArgumentException("the codec cannot read " + bytes.length + " bytes", e);
    }
    if (in.available() > 0) {
      throw new IllegalArgumentException(
          "the codec has read only %s of %s bytes"
              .formatted(bytes.length - in.available(), bytes.length));
    }
    return value;
  }

  private static byte[] toUtf8(String text) {
    try {
      var encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      var bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return bytes;
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the text contains half of a surrogate pair", e);
    }
  }

  private static String fromUtf8(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the bytes are not a text in UTF-8", e);
    }
  }
}
