package io.quorate.client.core;

/// The port for time and randomness. Any thread may read the clocks.
public interface Loop {
  long MILLISECOND = 1_000_000;
  long SECOND = 1_000 * MILLISECOND;

  /// A time that never comes, or a duration that never ends. The value is small enough that adding
  /// a few of them does not overflow.
  long FOREVER = Long.MAX_VALUE / 8;

  /// A scheduled action.
  interface Timer {
    Timer NONE = () -> {};

    void cancel();
  }

  /// Returns the time of the monotonic clock in nanoseconds. The clock starts near 0.
  long nanos();

  /// Returns the time of the wall clock in milliseconds.
  long wallMillis();

  /// Runs an action on the loop after a delay. The action never runs within this call.
  Timer after(long nanos, Runnable action);

  /// Returns a random number from 0 (inclusive) to `bound` (exclusive).
  long random(long bound);

  /// Runs an action at a time of the monotonic clock.
  default Timer at(long time, Runnable action) {
    return time >= FOREVER ? Timer.NONE : after(Math.max(0, time - nanos()), action);
  }
}
