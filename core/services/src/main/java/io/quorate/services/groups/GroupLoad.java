package io.quorate.services.groups;

/// Counts the calls that this node passes to a group. It needs no timer, so an idle group sleeps.
public final class GroupLoad {
  private static final long WINDOW_NANOS = 10_000_000_000L;

  private long calls;

  /// The sequence number of the current ten-second interval. The next two fields count the calls in
  /// this interval and in the one before.
  private long window;

  private long current;
  private long previous;

  public void onCall(long now) {
    onCalls(now, 1);
  }

  public void onCalls(long now, int count) {
    advance(now);
    calls += count;
    current += count;
  }

  private void advance(long now) {
    long number = Math.floorDiv(now, WINDOW_NANOS);
    if (number != window) {
      previous = number == window + 1 ? current : 0;
      current = 0;
      window = number;
    }
  }

  /// The number of calls since the group was opened.
  public long calls() {
    return calls;
  }

  /// The calls per second, averaged over the last ten seconds.
  public double callsPerSecond(long now) {
    return recentCalls(now) * 1e9 / WINDOW_NANOS;
  }

  /// Estimates the number of calls in the last ten seconds, assuming that the calls of the previous
  /// ten-second window came evenly.
  public double recentCalls(long now) {
    advance(now);
    double elapsed = (double) Math.floorMod(now, WINDOW_NANOS) / WINDOW_NANOS;
    return current + previous * (1 - elapsed);
  }
}
