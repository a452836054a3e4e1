package io.quorate.server.net;

import java.util.ArrayDeque;
import java.util.Collections;

/// The round trip of an idle link, from its pings: the shortest of the recent ones. So a pause of a
/// node does not count as distance. Neither does a queue, because a ping on a busy link can only
/// lower the result.
final class RoundTrip {
  private static final int SAMPLES = 16;

  /// A link that has carried more since the ping before is busy.
  private static final long IDLE_BYTES = 64 << 10;

  private final ArrayDeque<Long> samples = new ArrayDeque<>();
  private long nanos;
  private long carriedBefore;

  /// @param carriedBytes the traffic so far, in both directions
  void onPing(long tookNanos, long carriedBytes) {
    boolean isIdle = carriedBytes - carriedBefore < IDLE_BYTES;
    carriedBefore = carriedBytes;
    if (isIdle || samples.isEmpty() || tookNanos < nanos) {
      if (samples.size() == SAMPLES) {
        samples.removeFirst();
      }
      samples.addLast(tookNanos);
      nanos = Collections.min(samples);
    }
  }

  /// 0 before the first ping.
  long nanos() {
    return nanos;
  }
}
