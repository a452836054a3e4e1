package io.quorate.cli.admin.users;

import io.quorate.cli.output.Terminal;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Obtains a user's new password from an option, from the terminal or from stdin.
final class NewPassword {
  @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The new password.")
  @Nullable String given;

  @Option(
      names = "--interactive",
      description =
          "With --interactive=false, or without a terminal, read the new password from the first"
              + " line of stdin.")
  @Nullable Boolean isInteractive;

  /// Returns the new password of `user`.
  ///
  /// @throws UsageException if no password is given, or it is empty
  String read(String user) throws IOException {
    if (given != null) {
      return checked(given);
    } else if (Boolean.FALSE.equals(isInteractive) || !Terminal.isInteractive()) {
      return checked(firstLine());
    }
    var typed = checked(Terminal.password("New password of " + user).orElse(null));
    if (!typed.equals(Terminal.password("The same again").orElse(null))) {
      throw new UsageException("the two passwords differ: run the command again");
    }
    return typed;
  }

  static @Nullable String firstLine() throws IOException {
    try {
      return Terminal.textOf(System.in).readLine();
    } catch (CharacterCodingException e) {
      throw new UsageException("the line on stdin is not UTF-8");
    }
  }

  static String checked(@Nullable String password) {
    if (password == null || password.isEmpty()) {
      throw new UsageException(
          "the new password is empty: type one, pipe it in, or use --new-user-password");
    }
    return password;
  }
}
