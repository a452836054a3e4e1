package io.quorate.cli.admin.backup;

import io.quorate.cli.output.FileErrors;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.server.config.UsageException;
import io.quorate.server.disk.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/// A temporary directory for a replay. It is deleted when it is closed, and also after Ctrl-C.
final class TemporaryDirectory implements Closeable {
  private final ScratchDirectory scratch;
  private final Thread atExit = new Thread(this::deleteAtExit);

  /// Creates a temporary directory.
  ///
  /// @param parent the directory in which it is created
  TemporaryDirectory(Path parent) {
    try {
      scratch = new ScratchDirectory(parent, "quorate-replay-");
    } catch (IOException e) {
      throw new UsageException(
          "cannot create a temporary directory in %s: %s. See --work-dir"
              .formatted(parent, FileErrors.reason(parent.resolve("any"), e)));
    }
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  Path path() {
    return scratch.content();
  }

  private void deleteAtExit() {
    try {
      scratch.close();
    } catch (IOException e) {
      System.err.println("quorate: delete the temporary directory " + scratch.content());
    }
  }

  @Override
  public void close() throws IOException {
    ShutdownHook.remove(atExit);
    scratch.close();
  }
}
