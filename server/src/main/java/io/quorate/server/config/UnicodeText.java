package io.quorate.server.config;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes text that a person or program saved: UTF-8, or UTF-16 and UTF-32 as their first bytes
/// tell them apart (YAML 1.2.2, section 5.2).
public final class UnicodeText {
  private static final char BYTE_ORDER_MARK = '\ufeff';

  private UnicodeText() {}

  /// The text without its byte-order mark.
  ///
  /// @throws UsageException with the first line that is written in something else
  public static String decode(byte[] bytes) {
    var charset = charsetOf(bytes);
    var in = ByteBuffer.wrap(bytes);
    var out = CharBuffer.allocate(bytes.length);
    if (charset.newDecoder().decode(in, out, true).isError()) {
      long line = 1 + out.flip().chars().filter(each -> each == '\n').count();
      throw new UsageException(
          "line %s is not written in %s: save the text as UTF-8".formatted(line, charset));
    }
    var text = out.flip().toString();
    return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
  }

  /// Whether text that begins so is UTF-8 without a byte-order mark.
  public static boolean isPlainUtf8(byte[] first) {
    return charsetOf(first).equals(StandardCharsets.UTF_8) && at(first, 0) != 0xef;
  }

  private static Charset charsetOf(byte[] bytes) {
    int first = at(bytes, 0);
    int second = at(bytes, 1);
    boolean isZeroBehind = at(bytes, 2) == 0 && at(bytes, 3) == 0;
    if (first == 0 && second == 0) {
      return StandardCharsets.UTF_32BE;
    }
    if ((first == 0xff && second == 0xfe) || (first > 0 && second == 0)) {
      return isZeroBehind ? StandardCharsets.UTF_32LE : StandardCharsets.UTF_16LE;
    }
    if ((first == 0xfe && second == 0xff) || (first == 0 && second > 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /// Returns -1 after the end.
  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? Byte.toUnsignedInt(bytes[index]) : -1;
  }
}
