package io.quorate.services.watch;

/// The timers of the node's loop.
public interface Timers {
  long SECOND = 1_000_000_000;

  /// Runs an action on the loop after a delay.
  void after(long delayNanos, Runnable action);
}
