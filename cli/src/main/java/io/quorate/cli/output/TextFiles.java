package io.quorate.cli.output;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/// Writes the pages and reports of commands.
public final class TextFiles {
  private TextFiles() {}

  /// Replaces a file atomically, so that it is complete even after a failure, or if two commands
  /// write it at once. A device, a pipe, or a file in a read-only directory is written in place.
  public static void write(Path file, String text) throws IOException {
    var target = Files.isRegularFile(file) ? file.toRealPath() : file.toAbsolutePath();
    var part = target.resolveSibling(".quorate-" + UUID.randomUUID() + ".part");
    boolean isReplaceable =
        (Files.notExists(target) || (Files.isRegularFile(target) && Files.isWritable(target)))
            && Files.isWritable(part.resolveSibling("."));
    if (!isReplaceable) {
      Files.writeString(file, text);
      return;
    }
    try {
      Files.writeString(part, text);
      if (Files.exists(target)) {
        Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(target));
      }
      Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
