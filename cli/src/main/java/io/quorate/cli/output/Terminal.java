package io.quorate.cli.output;

import java.io.BufferedReader;
import java.io.Console;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/// Detects whether the command runs on a terminal, and reads what the user types there.
public final class Terminal {
  private Terminal() {}

  // The warning is suppressed because `System.console()` can still return null, depending on the
  // property `jdk.console`.
  @SuppressWarnings("SystemConsoleNull")
  private static @Nullable Console console() {
    var console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }

  public static boolean isInteractive() {
    return console() != null;
  }

  /// The standard input as text. A file or pipe may begin with a byte order mark. Typed input is
  /// not checked for one, because that check waits for four bytes, which would hold up a short
  /// first line.
  public static BufferedReader textOf(InputStream in) {
    return new BufferedReader(
        isInteractive()
            ? new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder())
            : new YamlUnicodeReader(in));
  }

  /// Asks for a password without showing it; empty without a terminal, or at the end of the input.
  public static Optional<String> password(String question) {
    return Optional.ofNullable(console())
        .map(console -> console.readPassword("%s: ", question))
        .map(String::new);
  }

  /// Asks a yes-or-no question; the default is no.
  public static boolean confirm(String question) {
    var console = console();
    var answer = console == null ? null : console.readLine("%s [y/N] ", question);
    return answer != null && answer.strip().equalsIgnoreCase("y");
  }
}
