package io.quorate.testing;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Random jumps that are added to the time of each command. A run lasts only seconds, so nothing
/// would expire without these jumps. They depend on the seed alone.
final class TimeJumps {
  private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

  /// A class of time jumps, with their maximum length.
  ///
  /// @param percent the percentage of commands that are preceded by a jump of this class
  private record Kind(int percent, Duration longest) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind(10, Duration.ofMinutes(1)),
          new Kind(6, Duration.ofHours(1)),
          new Kind(4, Duration.ofDays(2)),
          new Kind(2, Duration.ofDays(60)),
          new Kind(2, Duration.ofDays(3 * 365)));

  private final SplittableRandom random;
  private final List<Long> sums = new ArrayList<>(List.of(START.toEpochMilli()));

  TimeJumps(long seed) {
    random = new SplittableRandom(seed);
  }

  /// Returns the sum of the time jumps up to a log position, in milliseconds. The sum never
  /// decreases from one position to the next.
  long addedAt(long position) {
    while (sums.size() <= position) {
      sums.add(sums.getLast() + nextJump());
    }
    return sums.get((int) position);
  }

  private long nextJump() {
    int drawn = random.nextInt(100);
    for (var kind : KINDS) {
      drawn -= kind.percent;
      if (drawn < 0) {
        return random.nextLong(kind.longest.toMillis());
      }
    }
    return 0;
  }
}
