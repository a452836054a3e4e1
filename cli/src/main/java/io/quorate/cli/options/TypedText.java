package io.quorate.cli.options;

import io.quorate.client.ByteSequence;
import io.quorate.server.config.UsageException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/// Converts arguments between bytes and `String` without loss, even if they are not valid UTF-8.
///
/// Each invalid byte becomes an unpaired surrogate from U+DC80 to U+DCFF, which decoded text never
/// contains (Python's PEP 383, "surrogateescape").
public final class TypedText {
  private static final int ESCAPED = 0xdc00;

  private TypedText() {}

  public static String decode(byte[] bytes) {
    var decoder = StandardCharsets.UTF_8.newDecoder();
    var in = ByteBuffer.wrap(bytes);
    var out = CharBuffer.allocate(bytes.length);
    for (var end = decoder.decode(in, out, true);
        end.isError();
        end = decoder.decode(in, out, true)) {
      for (int i = 0; i < end.length(); i++) {
        out.put(ofByte(Byte.toUnsignedInt(in.get())));
      }
    }
    return out.flip().toString();
  }

  /// The character that represents a byte.
  public static char ofByte(int each) {
    return (char) (each < 0x80 ? each : ESCAPED | each);
  }

  /// Whether a character represents an invalid byte.
  static boolean isEscaped(int each) {
    return each >= ESCAPED + 0x80 && each <= ESCAPED + 0xff;
  }

  /// Whether decoded text was valid UTF-8.
  public static boolean isValid(String text) {
    return text.chars().noneMatch(TypedText::isEscaped);
  }

  /// Refuses text that is not valid UTF-8.
  ///
  /// @param what names the text in the error
  /// @throws UsageException if the text contains an invalid byte
  public static void requireValid(String what, String text) {
    if (!isValid(text)) {
      throw new UsageException(what + " must be valid UTF-8");
    }
  }

  /// Converts decoded text back to its original bytes, including those that were not valid UTF-8.
  public static ByteSequence bytes(String text) {
    var bytes = new ByteArrayOutputStream(text.length());
    text.codePoints()
        .forEach(each -> {
          if (isEscaped(each)) {
            bytes.write(each);
          } else {
            bytes.writeBytes(Character.toString(each).getBytes(StandardCharsets.UTF_8));
          }
        });
    return ByteSequence.of(bytes.toByteArray());
  }
}
