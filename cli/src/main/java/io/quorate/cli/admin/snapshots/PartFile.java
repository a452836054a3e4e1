package io.quorate.cli.admin.snapshots;

import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ExclusiveFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// The file `FILE.part`, which becomes `FILE` when it is complete. Only one command at a time can
/// use it.
final class PartFile implements Closeable {
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Path file;
  private final Path part;
  private final Output output;
  private final ExclusiveFile taken;

  /// The shutdown hook that deletes the incomplete file at Ctrl-C.
  private final Thread atExit = new Thread(this::deleteAtExit);

  private long shown = System.nanoTime();

  /// Opens `FILE.part` for this command alone.
  ///
  /// @param output shows the progress
  PartFile(Path file, Output output) {
    this.file = file;
    this.part = pathFor(file);
    this.output = output;
    this.taken = take();
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  static Path pathFor(Path file) {
    return file.resolveSibling(file.getFileName() + ".part");
  }

  private ExclusiveFile take() {
    try {
      return ExclusiveFile.take(part, file);
    } catch (IOException e) {
      throw new UsageException("cannot write %s: %s".formatted(part, FileErrors.reason(part, e)));
    }
  }

  private void deleteAtExit() {
    try {
      taken.delete();
    } catch (IOException e) {
      // If the deletion fails, the incomplete file stays, and the next save reuses it.
    }
  }

  FileChannel channel() {
    return taken.channel();
  }

  /// Adds the name of the file to an error of its channel.
  IOException explain(IOException e) {
    return new IOException("cannot write %s: %s".formatted(part, FileErrors.reason(part, e)), e);
  }

  /// Shows the progress on a terminal.
  ///
  /// @param step the text that is printed after the name of the file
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
    return completeAs(file);
  }

  /// Completes the download by moving the `.part` file to `target` instead of the name it was
  /// opened for. This is for a file whose name depends on its content.
  Path completeAs(Path target) throws IOException {
    return taken.moveTo(target);
  }

  /// Releases the file, and deletes it if it is incomplete.
  @Override
  public void close() throws IOException {
    try (taken) {
      taken.delete();
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The shutdown hook cannot be removed, because the process is ending already.
    }
  }
}
