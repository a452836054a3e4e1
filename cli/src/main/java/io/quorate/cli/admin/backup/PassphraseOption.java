package io.quorate.cli.admin.backup;

import io.quorate.cli.output.FileErrors;
import io.quorate.server.config.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import picocli.CommandLine.Option;

/// The passphrase that encrypts the files in a bucket.
final class PassphraseOption {
  private static final String VARIABLE = "QUORATE_BACKUP_PASSPHRASE";
  private static final int MAX_BYTES = 4_096;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "A file with the passphrase that encrypts the bucket (default: the value of "
              + VARIABLE
              + ").")
  @Nullable Path file;

  /// Returns the passphrase without surrounding white space, because editors and secret stores
  /// differ in whether they add a line end.
  String value() throws IOException {
    var text = (file == null ? System.getenv().getOrDefault(VARIABLE, "") : read(file)).strip();
    if (text.isEmpty()) {
      throw new UsageException(
          "a bucket is encrypted, so it needs a passphrase: set %s, or name a file with it in --passphrase-file"
              .formatted(VARIABLE));
    } else if (text.indexOf(0) >= 0) {
      throw new UsageException("the passphrase contains zero bytes: save its file as UTF-8");
    } else if (text.lines().count() > 1 || text.length() > MAX_BYTES / 4) {
      throw new UsageException(
          "the passphrase must be one line of at most %s characters".formatted(MAX_BYTES / 4));
    }
    return text;
  }

  private static String read(Path file) {
    try (var in = Files.newInputStream(file)) {
      var bytes = new ByteArrayInputStream(in.readNBytes(MAX_BYTES));
      return new YamlUnicodeReader(bytes).readAllAsString();
    } catch (CharacterCodingException e) {
      throw new UsageException(
          "--passphrase-file %s is not text: save it as UTF-8".formatted(file));
    } catch (IOException e) {
      throw new UsageException(
          "cannot read --passphrase-file %s: %s".formatted(file, FileErrors.reason(file, e)));
    }
  }
}
