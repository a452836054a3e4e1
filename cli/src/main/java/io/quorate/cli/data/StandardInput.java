package io.quorate.cli.data;

import io.quorate.cli.output.Terminal;
import io.quorate.client.ByteSequence;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.io.InputStream;

/// Reads values from stdin, byte for byte.
final class StandardInput {
  private static final int MAX_MEBIBYTES = 64;

  private StandardInput() {}

  /// Reads a value from stdin.
  ///
  /// @throws UsageException if stdin is a terminal, where a user would not expect to type a value
  static ByteSequence value() throws IOException {
    if (Terminal.isInteractive()) {
      throw new UsageException("VALUE is missing: type it after KEY, or pipe it in");
    }
    return value(System.in);
  }

  static ByteSequence value(InputStream in) throws IOException {
    int limit = MAX_MEBIBYTES << 20;
    var bytes = in.readNBytes(limit + 1);
    if (bytes.length > limit) {
      throw new UsageException("a value may have at most %s MiB".formatted(MAX_MEBIBYTES));
    }
    return ByteSequence.of(bytes);
  }
}
