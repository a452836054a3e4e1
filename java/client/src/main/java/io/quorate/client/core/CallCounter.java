package io.quorate.client.core;

/// Counts the calls that have ended. The loop adds to it, and any thread may read it.
public final class CallCounter {

  /// The number of calls that have ended, the number that failed, and their total duration.
  ///
  /// @param count the number of all calls, including the failed ones
  public record Totals(long count, long failures, long nanos) {}

  private volatile Totals totals = new Totals(0, 0, 0);

  void add(long nanos, boolean hasFailed) {
    var last = totals;
    totals = new Totals(last.count + 1, last.failures + (hasFailed ? 1 : 0), last.nanos + nanos);
  }

  public Totals totals() {
    return totals;
  }
}
