package io.quorate.client.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Checks and reads the tokens that a program gives. Messages never contain a token.
public final class Tokens {
  private static final int MAX_FILE_BYTES = 1 << 16;

  private Tokens() {}

  /// Returns a token without the white space around it.
  ///
  /// @throws IllegalArgumentException if the text cannot be a token
  public static String checked(@Nullable String text) {
    if (text == null || !text.strip().matches("[ -~]+")) {
      throw new IllegalArgumentException("a token consists of printable ASCII characters");
    }
    return text.strip();
  }

  /// Reads the token in a file.
  ///
  /// @throws IllegalArgumentException if the file cannot be read, or has no token
  public static String read(Path file) {
    try (var in = Files.newInputStream(file)) {
      var text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
      // A token is ASCII, so dropping the byte order mark and the zero bytes also decodes UTF-16.
      return checked(text.replaceAll("^[\\uFEFF\\uFFFD]+|\\x00", ""));
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("the token file %s does not exist".formatted(file), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the token file %s: %s".formatted(file, e), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s must contain one token, on one line".formatted(file), e);
    }
  }
}
