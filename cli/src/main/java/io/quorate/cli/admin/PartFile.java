package io.quorate.cli.admin;

import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.OwnerOnly;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The file `FILE.part`, which becomes `FILE` when it is complete.
final class PartFile implements Closeable {
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Path file;
  private final Path part;
  private final Output output;
  private final FileChannel channel;
  private long shown = System.nanoTime();

  /// @param output shows the progress
  PartFile(Path file, Output output) {
    this.file = file;
    this.part = file.resolveSibling(file.getFileName() + ".part");
    this.output = output;
    this.channel = open(part);
    part.toFile().deleteOnExit(); // for Ctrl-C
  }

  private static FileChannel open(Path part) {
    try {
      if (Files.isRegularFile(part)) {
        // It would keep its permissions, and pass them on to the snapshot.
        Files.setPosixFilePermissions(part, OwnerOnly.FILE.value());
      }
      return FileChannel.open(
          part,
          Set.of(
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE),
          OwnerOnly.FILE);
    } catch (IOException e) {
      throw new UsageException("cannot write %s: %s".formatted(part, FileErrors.reason(part, e)));
    }
  }

  FileChannel channel() {
    return channel;
  }

  /// Adds the name of the file to an error of its channel.
  IOException explain(IOException e) {
    return new IOException("cannot write %s: %s".formatted(part, FileErrors.reason(part, e)), e);
  }

  /// Shows the progress on a terminal.
  ///
  /// @param step follows the name of the file
  void progress(String step, long done, long remaining) {
    if (Terminal.isInteractive() && System.nanoTime() - shown > REFRESH_NANOS) {
      shown = System.nanoTime();
      output.note(
          "%s%s: %s of %s"
              .formatted(
                  file.getFileName(),
                  step,
                  Table.bytes(done),
                  Table.bytes(done + Math.max(0, remaining))));
    }
  }

  /// Makes the content durable, and renames the file. The caller makes the new name durable.
  Path complete() throws IOException {
    channel.force(true);
    channel.close();
    return Files.move(
        part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /// Deletes an incomplete file.
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(part);
  }
}
