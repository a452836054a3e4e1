package io.quorate.archive.write;

import java.util.function.LongSupplier;

/// The wall clock, derived from the monotonic clock. It adopts changes of the real wall clock only
/// when asked to, so that a step never goes unnoticed.

final class WallClock {
  /// A smaller change is followed silently, like the drift of the clock.
  static final long MIN_STEP_MILLIS = 1_000;

  private final Loop loop;

  /// The wall clock minus the monotonic one.
  private long offset;

  WallClock(Loop loop) {
    this.loop = loop;
    this.offset = loop.now() - loop.elapsed();
  }

  /// Adopts the present time of the wall clock.
  ///
  /// @return by how much it has stepped; 0 if it has not
  long follow() {
    long before = loop.elapsed();
    long step = loop.now() - before - offset;
    if (loop.elapsed() - before > MIN_STEP_MILLIS / 10) {
      return 0; // The process has paused between the readings.
    }
    offset += step;
    return Math.abs(step) < MIN_STEP_MILLIS ? 0 : step;
  }

  long now() {
    return timeAt(loop.elapsed());
  }

  /// @param elapsed a reading of [Loop#elapsed]
  long timeAt(long elapsed) {
    return elapsed + offset;
  }

  /// A clock for any thread, which ignores later steps.
  LongSupplier frozen() {
    long present = offset;
    return () -> loop.elapsed() + present;
  }
}
