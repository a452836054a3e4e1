package io.quorate.move.ports;

import java.time.Duration;
import java.time.Instant;

/// Port to time and randomness.
public interface Clock {
  /// Reads a monotonic clock, in nanoseconds.
  long nanos();

  Instant now();

  void sleep(Duration time);

  /// Returns an unpredictable random number.
  long random();

  /// Whether the given time has passed since `start`.
  ///
  /// @param start an earlier result of [#nanos]
  default boolean hasPassed(Duration time, long start) {
    return nanos() - start >= time.toNanos();
  }
}
