package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/// A command that prints until it is stopped.
public final class Follow implements AutoCloseable {
  private final Path out = Files.createTempFile(Path.of("target").toAbsolutePath(), "out", null);
  private final Process process;

  public Follow(List<String> command) throws IOException {
    this(new ProcessBuilder(command));
  }

  public Follow(ProcessBuilder builder) throws IOException {
    process = builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
  }

  public long pid() {
    return process.pid();
  }

  public List<String> lines() throws IOException {
    return Files.readAllLines(out);
  }

  public void await(String text) throws IOException {
    try {
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> lines().stream().anyMatch(line -> line.contains(text)));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("no \"%s\" in %s".formatted(text, lines()), e);
    }
  }

  /// Sends SIGTERM to the command, and waits for its end.
  ///
  /// @return the exit code
  public int terminate() throws InterruptedException {
    process.destroy();
    return exit();
  }

  public int exit() throws InterruptedException {
    if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("it does not end");
    }
    return process.exitValue();
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly();
    process.onExit().join();
    Files.delete(out);
  }
}
