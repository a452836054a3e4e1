package io.quorate.bench.systems;

import java.io.IOException;

/// Lets a process run for only 20 ms of every 200 ms, until this object is closed. It uses signals,
/// which need no privileges, unlike a cgroup.
public final class Throttle implements AutoCloseable {
  private static final String SCRIPT =
      "trap 'kill -CONT $0; exit' TERM;"
          + " while kill -STOP $0 && sleep 0.18 && kill -CONT $0; do sleep 0.02; done";

  private final Process shell;

  public Throttle(long pid) throws IOException {
    shell = new ProcessBuilder("sh", "-c", SCRIPT, Long.toString(pid)).start();
  }

  @Override
  public void close() {
    shell.destroy();
    shell.onExit().join();
  }
}
