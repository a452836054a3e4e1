package io.quorate.cli.output;

import io.quorate.client.ByteSequence;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats keys and values for display.
public final class Text {
  private static final String BASE64 = "base64:";

  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[nrt]|x[0-9a-f]{2}|u[0-9a-f]{4})");

  private Text() {}

  /// Decodes UTF-8; empty if the bytes are not valid.
  static Optional<String> utf8(ByteSequence bytes) {
    try {
      var decoder = StandardCharsets.UTF_8.newDecoder();
      return Optional.of(decoder.decode(ByteBuffer.wrap(bytes.toByteArray())).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  static String base64(ByteSequence bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// Returns the bytes as text, or as `base64:…` if they are not UTF-8.
  static String plain(ByteSequence bytes) {
    return utf8(bytes).orElseGet(() -> BASE64 + base64(bytes));
  }

  /// Formats bytes like [#plain], but escapes control characters, so that the result fits on one
  /// line.
  public static String cell(ByteSequence bytes) {
    return escaped(plain(bytes));
  }

  /// The inverse of [#cell]: returns the bytes that it would print as `text`, or nothing if there
  /// are no such bytes.
  public static Optional<ByteSequence> ofCell(String text) {
    try {
      var bytes =
          text.startsWith(BASE64)
              ? ByteSequence.of(Base64.getDecoder().decode(text.substring(BASE64.length())))
              : ByteSequence.of(ESCAPE.matcher(text).replaceAll(Text::unescaped));
      return Optional.of(bytes).filter(each -> cell(each).equals(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String unescaped(MatchResult escape) {
    var code = escape.group().substring(1);
    return switch (code) {
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      default ->
          Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.substring(1), 16)));
    };
  }

  /// Escapes control characters, except the ends of lines.
  public static String lines(String text) {
    return text.chars()
            .noneMatch(each -> (Character.isISOControl(each) && each != '\n') || movesText(each))
        ? text
        : text.lines().map(Text::escaped).collect(Collectors.joining(System.lineSeparator()));
  }

  private static String escaped(String line) {
    var text = new StringBuilder();
    line.codePoints().forEach(each -> append(text, each));
    return text.toString();
  }

  private static void append(StringBuilder text, int codePoint) {
    switch (codePoint) {
      case '\n' -> text.append("\\n");
      case '\r' -> text.append("\\r");
      case '\t' -> text.append("\\t");
      default -> {
        if (Character.isISOControl(codePoint)) {
          text.append("\\x")
              .append(Character.forDigit(codePoint >> 4 & 15, 16))
              .append(Character.forDigit(codePoint & 15, 16));
        } else if (movesText(codePoint)) {
          text.append("\\u").append(Integer.toHexString(codePoint));
        } else {
          text.appendCodePoint(codePoint);
        }
      }
    }
  }

  /// Whether a character ends a line, or changes the direction of the text after it.
  private static boolean movesText(int codePoint) {
    return (codePoint >= 0x2028 && codePoint <= 0x202e)
        || (codePoint >= 0x2066 && codePoint <= 0x2069);
  }

  /// Formats a count with its noun in the singular or plural, such as `1 node` or `3 nodes`.
  public static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /// Formats a duration in a single unit, rounded down, as the web console does.
  public static String duration(Duration time) {
    if (time.toMinutes() < 2) {
      return time.toSeconds() + " s";
    } else if (time.toHours() < 2) {
      return time.toMinutes() + " min";
    }
    return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
  }

  /// Formats the ID of a node or lease as etcd's tools do.
  public static String id(long id) {
    return Long.toHexString(id);
  }
}
