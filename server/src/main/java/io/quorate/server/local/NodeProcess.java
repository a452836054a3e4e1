package io.quorate.server.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Launches a node as a child process. All its starts append their output to one log file.
public final class NodeProcess {
  private final Path log;
  private volatile @Nullable Process process;
  private volatile boolean isKilled;

  public NodeProcess(Path log) {
    this.log = log;
  }

  /// Starts the node as a child process.
  ///
  /// @param program the command line without flags
  public void start(List<String> program, List<String> flags) throws IOException {
    if (isAlive()) {
      throw new IllegalStateException("the node with the log %s is running".formatted(log));
    }
    var command = new ArrayList<>(program);
    command.addAll(flags);
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    isKilled = false;
  }

  /// The process of the last start.
  public Process process() {
    return requireNonNull(process, "the node was never started");
  }

  public boolean isAlive() {
    return process != null && process().isAlive();
  }

  /// Whether the process of the last start has ended without a call of [#kill].
  public boolean hasEndedByItself() {
    return process != null && !isAlive() && !isKilled;
  }

  /// Sends SIGKILL, and waits until the process has ended.
  public void kill() {
    if (process != null) {
      isKilled = true;
      process().destroyForcibly().onExit().join();
    }
  }

  /// Returns the output that the node's process has written in all its starts so far.
  public String log() {
    try {
      return Files.exists(log) ? new String(Files.readAllBytes(log), UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
