package io.quorate.cli.process;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The processes of a command that runs under a lock.
abstract class Job {
  private static final Duration POLL = Duration.ofMillis(10);

  /// The time after which a process counts as having survived SIGKILL.
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  /// Returns the job's processes that still run. Parents come first, so that a script gets a signal
  /// before it can begin its next step.
  abstract List<ProcessHandle> running();

  static Stream<ProcessHandle> withDescendants(ProcessHandle process) {
    return Stream.concat(Stream.of(process), process.descendants());
  }

  /// Sends SIGTERM to all processes.
  void terminate() {
    running().forEach(ProcessHandle::destroy);
  }

  /// Waits until all processes of the job have ended, or the deadline has passed.
  ///
  /// @param deadline a time on the clock of [System#nanoTime]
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
