package io.quorate.server.net;

import io.quorate.node.DurationHistogram;

/// Counts the traffic between this node and another one. Used only on the loop.
public final class LinkCounts {
  // The histogram of round trips has buckets from 0.1 ms upwards (etcd-P4).
  private final DurationHistogram roundTrips = new DurationHistogram(100_000, 16);
  private long sentBytes;
  private long receivedBytes;
  private long notSent;
  private long notReceived;
  private long broken;

  void countSent(int bytes) {
    sentBytes += bytes;
  }

  void countDropped() {
    notSent++;
  }

  void countReceived(int bytes) {
    receivedBytes += bytes;
  }

  void countRejected() {
    notReceived++;
  }

  void countBroken() {
    broken++;
  }

  void recordRoundTrip(long nanos) {
    roundTrips.record(nanos);
  }

  public long sentBytes() {
    return sentBytes;
  }

  public long receivedBytes() {
    return receivedBytes;
  }

  /// Frames dropped by this node, because there was no link or its queue was full.
  public long droppedCount() {
    return notSent;
  }

  /// Incoming links that were closed because of an invalid frame.
  public long rejectedCount() {
    return notReceived;
  }

  /// Number of times that the link to the other node broke.
  public long brokenCount() {
    return broken;
  }

  /// Returns the histogram of the round-trip times between the event loops of this node and the
  /// other node.
  public DurationHistogram roundTrips() {
    return roundTrips;
  }
}
