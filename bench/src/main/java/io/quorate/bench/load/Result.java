package io.quorate.bench.load;

import java.util.Arrays;

/// The answers to a load.
///
/// @param p50 microseconds
/// @param p99 microseconds
public record Result(long count, double perSecond, long p50, long p99) {
  /// @param micros the latency of each answer. The array is sorted here
  public static Result of(long[] micros, double seconds) {
    Arrays.sort(micros);
    int count = micros.length;
    return count == 0
        ? new Result(0, 0, 0, 0)
        : new Result(count, count / seconds, micros[count / 2], micros[(int) (count * 0.99)]);
  }

  public Result withCount(long other) {
    return new Result(other, perSecond, p50, p99);
  }
}
