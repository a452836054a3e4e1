package io.quorate.cli;

import io.quorate.cli.options.TypedText;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the command-line arguments independently of the locale.
///
/// The JVM decodes them in the locale's encoding, and replaces what it cannot decode by U+FFFD.
/// Without a locale, as under cron, `käse` and `köse` would be the same key.
final class Arguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private Arguments() {}

  /// Returns the command-line arguments as they were typed, by reading their original bytes if any
  /// is not ASCII.
  ///
  /// @param decoded the arguments as the JVM decoded them
  /// @throws UsageException if the original bytes cannot be determined
  static String[] asTyped(String[] decoded) {
    if (List.of(decoded).stream().allMatch(Arguments::isAscii)) {
      return decoded;
    }
    try {
      return asTyped(decoded, Files.readAllBytes(COMMAND_LINE));
    } catch (IOException e) {
      return refuseIfLost(decoded);
    }
  }

  /// Recovers the arguments as they were typed from the raw bytes of the command line.
  ///
  /// @param commandLine the complete command line, with a zero byte after each word
  static String[] asTyped(String[] decoded, byte[] commandLine) {
    var words = split(commandLine);
    int before = words.size() - decoded.length;
    if (before < 0) {
      return refuseIfLost(decoded);
    }
    var typed = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      typed[i] = TypedText.decode(words.get(before + i));
      if (isAscii(decoded[i]) && !decoded[i].equals(typed[i])) {
        // the arguments did not come from the raw command line, but for example from an argument
        // file
        return refuseIfLost(decoded);
      }
    }
    return typed;
  }

  private static List<byte[]> split(byte[] commandLine) {
    var text = new String(commandLine, StandardCharsets.ISO_8859_1);
    var words = new ArrayList<byte[]>();
    int start = 0;
    for (int end = text.indexOf('\0'); end >= 0; end = text.indexOf('\0', start)) {
      words.add(text.substring(start, end).getBytes(StandardCharsets.ISO_8859_1));
      start = end + 1;
    }
    return words;
  }

  private static String[] refuseIfLost(String[] decoded) {
    for (var argument : decoded) {
      if (argument.indexOf('\ufffd') >= 0) {
        throw new UsageException(
            "\"%s\" cannot be decoded in the locale's encoding, %s: set LC_ALL=C.UTF-8"
                .formatted(argument, System.getProperty("sun.jnu.encoding")));
      }
    }
    return decoded;
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(each -> each < 0x80);
  }
}
