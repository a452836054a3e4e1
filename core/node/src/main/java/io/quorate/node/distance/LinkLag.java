package io.quorate.node.distance;

/// The *lag* of a link: how much longer than its idle round trip the recent pings have taken. One
/// ping is under way at a time. A link that is down counts as a ping without an answer.
public final class LinkLag {
  /// The usual time between two pings.
  public static final long PING_NANOS = 1_000_000_000;

  /// The time between two pings while pings are late. It is short, so that the mean soon has enough
  /// samples.
  public static final long FAST_PING_NANOS = 100_000_000;

  /// How long the result of a ping counts toward the lag.
  public static final long MEMORY_NANOS = RecentDelays.WINDOW_NANOS;

  /// The fractional part of the golden ratio. Its multiples, modulo 1, spread evenly between 0 and
  /// 1.
  private static final double GOLDEN_FRACTION = 0.618034;

  private static final long NEVER = Long.MAX_VALUE;

  private final RecentDelays delays = new RecentDelays();
  private double phase;
  private long waitingSince = NEVER;
  private long lateUntil = Long.MIN_VALUE;

  /// Starts waiting for an answer. Called when a ping is sent or the link is down.
  public void await(long now) {
    waitingSince = Math.min(waitingSince, now);
  }

  /// Records the answer to a ping.
  ///
  /// @param roundTripNanos the round trip of the idle link
  public void onAnswer(long now, long roundTripNanos) {
    long excess = now - waitingSince - roundTripNanos;
    waitingSince = NEVER;
    delays.add(now, excess);
    if (excess > Lags.NOTABLE_NANOS) {
      lateUntil = now + RecentDelays.WINDOW_NANOS;
    }
  }

  /// Returns the time until the next ping, varied around the usual interval. Evenly spaced pings
  /// could all coincide with the moments in which a node with a CPU limit runs.
  public long vary(long usualNanos) {
    phase = (phase + GOLDEN_FRACTION) % 1;
    return (long) (usualNanos * (0.75 + phase / 2));
  }

  /// Whether pings should be sent more often, because a recent ping was late.
  public boolean wantsFastPings(long now) {
    return now < lateUntil;
  }

  /// The current lag. While a ping is long overdue, the lag is the age of that ping.
  public long nanos(long now) {
    boolean isOverdue = waitingSince != NEVER && now - waitingSince > PING_NANOS;
    return isOverdue
        ? Math.min(now - waitingSince, RecentDelays.WINDOW_NANOS)
        : delays.meanNanos(now);
  }
}
