package io.quorate.replica;

/// Measures how fast a group has decided entries lately. A distant member always lacks the entries
/// of one round trip, so this rate says how many entries it may lack and still count as caught up.
final class DecisionRate {
  private static final long WINDOW_NANOS = 500_000_000;

  private long beganAt = Long.MIN_VALUE;
  private long beganWith;
  private double perNano;

  void onStep(long now, long decided) {
    if (now >= beganAt + WINDOW_NANOS) {
      perNano = beganAt == Long.MIN_VALUE ? 0 : (double) (decided - beganWith) / (now - beganAt);
      beganAt = now;
      beganWith = decided;
    }
  }

  /// Estimates how many entries the group decides in `nanos` nanoseconds, and adds 50 % because the
  /// rate varies.
  long entriesWithin(long nanos) {
    return (long) (1.5 * perNano * nanos);
  }
}
