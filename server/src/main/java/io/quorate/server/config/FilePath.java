package io.quorate.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Checks paths in settings.
public final class FilePath {
  private static final String UNDECODED = "\ufffd";

  /// Matches paths with a `~` or a variable that a shell would have expanded.
  private static final Pattern UNEXPANDED =
      Pattern.compile("(?s)~.*|\\$[A-Za-z_{(].*|(?!\\./).*(\\$\\{|\\$\\(|\\$[A-Z_]+\\b).*");

  /// Matches paths that begin with a quotation mark: one that a shell would have removed, or a
  /// typographic one from a word processor.
  private static final Pattern QUOTED = Pattern.compile("(?s)[\"'\u2018-\u201f\u00ab\u00bb].*");

  private static final String URL = "file:";

  private FilePath() {}

  /// Parses a path from a setting.
  ///
  /// @throws UsageException if the path would be misinterpreted; the message says what to write
  ///   instead
  public static Path parse(String text) {
    if (UNEXPANDED.matcher(text).matches()) {
      throw new UsageException(
          "\"%s\" is not expanded as in a shell: write the full path, or ./%s for a file of that name"
              .formatted(text, text));
    }
    if (QUOTED.matcher(text).matches()) {
      throw new UsageException(
          "%s begins with a quotation mark: write the path without quotes, and without a comment after it"
              .formatted(text));
    }
    if (text.startsWith(URL)) {
      throw new UsageException(
          "\"%s\" is a URL: write the path alone, as in %s"
              .formatted(text, text.substring(URL.length()).replaceFirst("^//+", "/")));
    }
    Path path;
    try {
      path = Path.of(text);
    } catch (InvalidPathException e) {
      throw unreadable("the path \"%s\"".formatted(text));
    }
    if (text.contains(UNDECODED)) {
      throw unreadable("the path \"%s\"".formatted(text));
    }
    var here = System.getProperty("user.dir", "");
    if (!path.isAbsolute() && here.contains(UNDECODED)) {
      throw unreadable("the working directory \"%s\"".formatted(here));
    }
    return path;
  }

  /// Parses a path that is the value of a flag. An error message names the flag.
  static Path parse(String flag, String text) {
    try {
      return parse(text);
    } catch (UsageException e) {
      throw new UsageException("--%s: %s".formatted(flag, e.getMessage()));
    }
  }

  private static UsageException unreadable(String what) {
    return new UsageException(
        "%s is not valid in the locale's encoding %s: set LC_ALL=C.UTF-8, or rename it"
            .formatted(what, System.getProperty("sun.jnu.encoding")));
  }
}
