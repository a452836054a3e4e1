package io.quorate.cli.admin.move.adapters;

import io.quorate.cli.output.FileErrors;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.move.ports.Scratch;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps data in files without names, so that a killed command leaves nothing behind.
public record SpoolDirectory(Path path, ProgressLog log) implements Scratch {
  /// Checks that files can be created in the directory, so that an unusable directory fails the
  /// command before the work begins.
  public void check() {
    try {
      newFile().close();
    } catch (IOException e) {
      throw new UsageException(
          "cannot use %s: %s; choose another --spool-dir"
              .formatted(path, FileErrors.reason(path, e)));
    }
  }

  @Override
  public Spool newSpool(Producer producer) {
    return new DiskSpool(this, producer);
  }

  @Override
  public Snapshot newSnapshot() {
    try {
      return new DiskSnapshot(this, newFile());
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /// Creates and opens a temporary file in the spool directory that only this process can reach.
  FileChannel newFile() throws IOException {
    return FileChannel.open(
        Files.createTempFile(path, "quorate-move", null),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  MoveException failure(IOException e) {
    return new MoveException(
        "cannot use %s: %s; make room there, or choose another --spool-dir"
            .formatted(path, FileErrors.reason(path, e)));
  }
}
