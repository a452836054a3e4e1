package io.quorate.move.ports;

import java.time.Duration;
import java.time.Instant;

/// Time and randomness.
public interface Clock {
  /// A monotonic time.
  long nanos();

  Instant now();

  void sleep(Duration time);

  /// An unpredictable number.
  long random();

  /// @param start an earlier result of [#nanos]
  default boolean hasPassed(Duration time, long start) {
    return nanos() - start >= time.toNanos();
  }
}
