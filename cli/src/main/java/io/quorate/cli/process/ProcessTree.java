package io.quorate.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// A child process with all its descendants, including those whose parents have ended. A JVM can
/// have only one at a time, because it cannot tell where an orphan came from.
final class ProcessTree {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration REAP_INTERVAL = Duration.ofSeconds(1);

  /// The time after which a process counts as having survived SIGKILL.
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  /// Processes that the shell started before it became this JVM, such as `tee` in `> >(tee log)`.
  private final List<ProcessHandle> inherited = ProcessHandle.current().descendants().toList();

  private final Subreaper subreaper;
  private final Process root;

  ProcessTree(ProcessBuilder command, Subreaper subreaper) throws IOException {
    this.subreaper = subreaper;
    root = command.start();
  }

  /// Waits for the child process alone, and returns its exit code.
  int awaitRoot() throws InterruptedException {
    while (!root.waitFor(REAP_INTERVAL)) {
      reapOrphans();
    }
    return root.exitValue();
  }

  private Stream<ProcessHandle> children() {
    return ProcessHandle.current().children().filter(child -> !inherited.contains(child));
  }

  private void reapOrphans() {
    children().filter(child -> !child.equals(root.toHandle())).forEach(subreaper::reap);
  }

  /// Parents come first, so that a script gets a signal before it can begin its next step.
  List<ProcessHandle> running() {
    reapOrphans();
    return children()
        .flatMap(child -> Stream.concat(Stream.of(child), child.descendants()))
        .toList();
  }

  /// Sends SIGTERM to all processes.
  void terminate() {
    running().forEach(ProcessHandle::destroy);
  }

  /// @param deadline as of [System#nanoTime]
  /// @return whether all processes have ended
  boolean awaitEnd(long deadline) {
    while (!running().isEmpty()) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      LockSupport.parkNanos(Math.min(left, POLL.toNanos()));
    }
    return true;
  }

  /// Sends SIGKILL until no process is left, because they may start others meanwhile.
  ///
  /// @return the survivors, such as processes of another user
  List<ProcessHandle> kill() {
    long start = System.nanoTime();
    var left = running();
    while (!left.isEmpty() && System.nanoTime() - start < KILL_LIMIT.toNanos()) {
      left.forEach(ProcessHandle::destroyForcibly);
      LockSupport.parkNanos(POLL.toNanos());
      left = running();
    }
    return left;
  }
}
