package io.quorate.bench.load;

import java.util.Arrays;

/// The number, rate and latency of the answers in one measurement.
///
/// @param p50 the median latency in microseconds
/// @param p99 the 99th percentile of the latency in microseconds
public record Result(long count, double perSecond, long p50, long p99) {
  /// Computes a result from the latencies of all answers.
  ///
  /// @param micros the latency of each answer. This method sorts the array in place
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
