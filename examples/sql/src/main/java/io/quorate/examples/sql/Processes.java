package io.quorate.examples.sql;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The processes of a temporary cluster, each an [Instance]. A shutdown hook may close them at any
/// time.
final class Processes implements AutoCloseable {
  private static final int PATIENCE_MINUTES = 2;

  private final Layout layout;
  private final Map<String, Process> running = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  Processes(List<String> names) throws IOException {
    layout = new Layout(names);
  }

  /// Starts a node's process, which keeps the data of any earlier run. The first [#answer] of the
  /// process signals that it is ready.
  synchronized void start(String name) throws IOException {
    if (isClosed) {
      throw new IOException("the cluster is closed");
    }
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // Temporary files go into the cluster's directory, because a killed process would
                // leave them behind.
                "-Djava.io.tmpdir=" + layout.directory(),
                "-cp",
                System.getProperty("java.class.path"),
                Instance.class.getName()));
    command.addAll(layout.flags(name));
    running.put(name, new ProcessBuilder(command).redirectError(Redirect.INHERIT).start());
  }

  /// Sends a statement to a process, and waits for its answer.
  List<String> ask(String name, String sql) throws IOException {
    running.get(name).outputWriter().append(sql).append('\n').flush();
    return answer(name);
  }

  /// Waits for the next answer of a process. A process that takes too long is killed.
  List<String> answer(String name) throws IOException {
    var process = running.get(name);
    var limit = new CompletableFuture<Void>().orTimeout(PATIENCE_MINUTES, TimeUnit.MINUTES);
    limit.exceptionally(_ -> {
      process.destroyForcibly();
      return null;
    });
    var lines = new ArrayList<String>();
    for (String line; (line = process.inputReader().readLine()) != null; ) {
      if (line.isEmpty()) {
        limit.complete(null);
        return lines;
      }
      lines.add(line);
    }
    throw new IOException(
        name + " has not answered: set the level info in simplelogger.properties to see why");
  }

  /// Sends SIGKILL, and waits until the process has ended.
  void kill(String name) {
    running.get(name).destroyForcibly().onExit().join();
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Kills the processes, and deletes their data.
  @Override
  public synchronized void close() {
    isClosed = true;
    running.keySet().forEach(this::kill);
    try {
      layout.delete();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
