package io.quorate.node;

import io.quorate.consensus.Self;

/// The clock, the timers and the log of a node. All calls come from the node's loop.

public interface Scheduler {
  /// The node's clock, in monotonic nanoseconds.
  long now();

  /// The heartbeat interval and the election timeout.
  Self.Timing timing();

  /// Runs an action in the first turn after a delay.
  void after(long delayNanos, Runnable action);

  /// Runs an action of a group's service after a delay, unless the group has stopped by then.
  default void after(Group<?> served, long delayNanos, Runnable action) {
    after(
        delayNanos,
        () -> {
          if (!served.isStopped()) {
            action.run();
          }
        });
  }

  /// Logs a line for the operator.
  void log(String line);
}
