package io.quorate.server.tls;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Keys that OpenSSL 3.0 made for these tests, each with a self-signed certificate for 127.0.0.1.
final class Samples {
  static final List<String> NAMES = List.of("pkcs1", "sec1", "pkcs8", "p521", "ed25519");

  private Samples() {}

  static Path path(String file) {
    try {
      return Path.of(requireNonNull(Samples.class.getResource(file), file).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  static String text(String file) {
    try {
      return Files.readString(path(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
