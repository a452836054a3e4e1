package io.quorate.simulation.world;

import io.quorate.node.distance.LinkLag;

/// Simulates the pings on one link, from which a node learns its [LinkLag]. A ping waits for the
/// link and for the node loops at both ends, but does not make those loops run a turn.

final class SimulatedPings {
  /// The link as its pings see it. Times are in nanoseconds.
  interface Path {
    /// Whether the link is still in use, which it is until its sending node crashes.
    boolean isKept();

    /// Whether the link carries data in both directions.
    boolean isOpen();

    /// The round trip without faults.
    long idleNanos();

    /// How long a ping or its answer takes if it leaves now.
    long travelNanos(boolean isAnswer);

    /// For how long the loop at one end is still busy.
    long busyNanos(boolean isAtSender);
  }

  private final Timeline timeline;
  private final Path path;
  private final LinkLag lag = new LinkLag();

  SimulatedPings(Timeline timeline, Path path) {
    this.timeline = timeline;
    this.path = path;
    ping();
  }

  long lagNanos() {
    if (!path.isOpen()) {
      lag.await(timeline.now());
    }
    return lag.nanos(timeline.now());
  }

  private void ping() {
    lag.await(timeline.now());
    if (path.isKept()) {
      travel(false, () -> travel(true, this::onAnswer));
    }
  }

  private void travel(boolean isAnswer, Runnable then) {
    if (path.isOpen()) {
      timeline.in(path.travelNanos(isAnswer), () -> timeline.in(path.busyNanos(isAnswer), then));
    } else {
      timeline.in(LinkLag.FAST_PING_NANOS, this::ping);
    }
  }

  private void onAnswer() {
    long now = timeline.now();
    lag.onAnswer(now, path.idleNanos());
    timeline.in(
        lag.vary(lag.wantsFastPings(now) ? LinkLag.FAST_PING_NANOS : LinkLag.PING_NANOS),
        () -> timeline.in(path.busyNanos(true), this::ping));
  }
}
