package io.quorate.server.net;

import java.util.ArrayDeque;

/// Estimates the round-trip time of an idle link as the shortest of its recent pings. So a pause of
/// a node does not count as distance. Neither does a queue, because a ping on a busy link can only
/// lower the result.
///
/// If the nodes lack CPU time, even the shortest ping is late. The times of such pings vary widely,
/// whereas those on a longer route are steady. So the result rises only if the increase exceeds the
/// variation of the pings.
final class RoundTrip {
  private static final int SAMPLES = 16;

  /// A link counts as busy if it has carried this many bytes since the previous ping.
  private static final long IDLE_BYTES = 64 << 10;

  private final ArrayDeque<Long> samples = new ArrayDeque<>();
  private long nanos;
  private long carriedBefore;

  /// Records the time that a ping took.
  ///
  /// @param carriedBytes the traffic so far, in both directions
  void onPing(long tookNanos, long carriedBytes) {
    boolean isIdle = carriedBytes - carriedBefore < IDLE_BYTES;
    carriedBefore = carriedBytes;
    if (isIdle || samples.isEmpty() || tookNanos < nanos) {
      if (samples.size() == SAMPLES) {
        samples.removeFirst();
      }
      samples.addLast(tookNanos);
      update();
    }
  }

  private void update() {
    var sorted = samples.stream().sorted().toList();
    long shortest = sorted.getFirst();
    long scatter = sorted.get(3 * sorted.size() / 4) - shortest;
    if (shortest < nanos || shortest - nanos > scatter) {
      nanos = shortest;
    }
  }

  /// Returns the estimated round-trip time in nanoseconds, or 0 before the first ping.
  long nanos() {
    return nanos;
  }
}
