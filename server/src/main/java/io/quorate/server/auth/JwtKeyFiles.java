package io.quorate.server.auth;

import com.nimbusds.jose.JWSAlgorithm;
import io.quorate.base.Bytes;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of the keys for signed tokens, and the keys that they last contained.
final class JwtKeyFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ServerAuth.class);
  private static final int MAX_FILE_BYTES = 1 << 20;

  /// A file with its content at one time.
  record Content(Path file, Bytes bytes) {}

  private record Contents(@Nullable Content secret, @Nullable Content known) {}

  private final List<JWSAlgorithm> methods;
  private final @Nullable Path privateFile;
  private final @Nullable Path publicFile;
  private volatile JwtKeys keys;
  private volatile @Nullable String warning;

  /// The contents at the last reading.
  private Contents seen;

  /// The contents that were last parsed; null if a file has been unreadable since.
  private @Nullable Contents parsed;

  /// Reads the files, of which at least one must be given.
  ///
  /// @throws UsageException if they are not usable
  JwtKeyFiles(List<JWSAlgorithm> methods, @Nullable Path privateFile, @Nullable Path publicFile) {
    this.methods = methods;
    this.privateFile = privateFile;
    this.publicFile = publicFile;
    seen = new Contents(read(privateFile), read(publicFile));
    parsed = seen;
    keys = JwtKeys.of(methods, seen.secret, seen.known);
    if (keys.accepted().isEmpty()) {
      throw JwtKeys.unsuitable(methods);
    }
  }

  private static @Nullable Content read(@Nullable Path file) {
    if (file == null) {
      return null;
    }
    try (var in = Files.newInputStream(file)) {
      return new Content(file, Bytes.of(in.readNBytes(MAX_FILE_BYTES)));
    } catch (IOException e) {
      throw new UsageException(
          "--auth-token: cannot read %s: %s"
              .formatted(
                  file, Files.exists(file) ? FileDisk.reason(e) : "the file does not exist"));
    }
  }

  JwtKeys keys() {
    return keys;
  }

  Optional<String> warning() {
    return Optional.ofNullable(warning);
  }

  /// Reads the files again. Changed files are used once two calls in a row have read the same
  /// contents, because a program may still be writing them. Only one thread calls this method.
  void reload() {
    var before = seen;
    try {
      var now = new Contents(read(privateFile), read(publicFile));
      seen = now;
      if (now.equals(before) && !now.equals(parsed)) {
        // A valid file without a suitable key is used too, because it withdraws the earlier keys.
        keys = JwtKeys.of(methods, now.secret, now.known);
        parsed = now;
        LOG.info("reloaded the keys for tokens; accepted keys: {}", keys.accepted().size());
        warn(
            keys.accepted().isEmpty()
                ? "no signed token is accepted: " + JwtKeys.unsuitable(methods).getMessage()
                : null);
      }
    } catch (UsageException e) {
      parsed = null;
      warn("the earlier keys for tokens stay in use: " + e.getMessage());
    }
  }

  private void warn(@Nullable String line) {
    if (line != null && !line.equals(warning)) {
      LOG.warn("{}", line);
    }
    warning = line;
  }
}
