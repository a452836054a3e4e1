package io.quorate.client.core;

/// The port for time and randomness. Any thread may read the clocks.
public interface Loop {
  long MILLISECOND = 1_000_000;
  long SECOND = 1_000 * MILLISECOND;

  /// A time that never comes, or a duration that never ends. A sum of a few does not overflow.
  long FOREVER = Long.MAX_VALUE / 8;

  /// A scheduled action.
  interface Timer {
    Timer NONE = () -> {};

    void cancel();
  }

  /// The monotonic clock. It starts near 0.
  long nanos();

  /// The wall clock.
  long wallMillis();

  /// Runs an action on the loop, never within this call.
  Timer after(long nanos, Runnable action);

  /// A number from 0 (inclusive) to `bound` (exclusive).
  long random(long bound);

  /// Runs an action at a time of the monotonic clock.
  default Timer at(long time, Runnable action) {
    return time >= FOREVER ? Timer.NONE : after(Math.max(0, time - nanos()), action);
  }
}
