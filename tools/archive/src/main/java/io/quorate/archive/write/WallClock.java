package io.quorate.archive.write;

import java.util.function.LongSupplier;

/// The wall clock, derived from the monotonic clock. It adopts changes of the real wall clock only
/// when asked to, so that a step never goes unnoticed.

final class WallClock {
  /// The smallest change of the wall clock that counts as a step. A smaller change is followed
  /// silently, as drift.
  static final long MIN_STEP_MILLIS = 1_000;

  private final Loop loop;

  /// The wall clock minus the monotonic clock, in milliseconds.
  private long offset;

  WallClock(Loop loop) {
    this.loop = loop;
    this.offset = loop.now() - loop.elapsed();
  }

  /// Adopts the current time of the real wall clock.
  ///
  /// @return by how many milliseconds the wall clock has stepped; 0 if it has not
  long follow() {
    long before = loop.elapsed();
    long step = loop.now() - before - offset;
    if (loop.elapsed() - before > MIN_STEP_MILLIS / 10) {
      // The thread has paused between the clock readings, which would look like a jump of the wall
      // clock.
      return 0;
    }
    offset += step;
    return Math.abs(step) < MIN_STEP_MILLIS ? 0 : step;
  }

  long now() {
    return timeAt(loop.elapsed());
  }

  /// Converts a reading of the monotonic clock to wall-clock time.
  ///
  /// @param elapsed a reading of [Loop#elapsed]
  long timeAt(long elapsed) {
    return elapsed + offset;
  }

  /// Returns a wall clock that any thread may read. It keeps running, but ignores later steps of
  /// the real clock.
  LongSupplier frozen() {
    long present = offset;
    return () -> loop.elapsed() + present;
  }
}
