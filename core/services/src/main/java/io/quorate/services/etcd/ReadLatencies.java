package io.quorate.services.etcd;

import io.quorate.node.DurationHistogram;
import io.quorate.store.etcd.hash.HashOutcome;
import io.quorate.store.etcd.request.Outcome;

/// The latencies of the store's reads, without the time that they waited for a barrier. Belongs to
/// the node's loop.
public final class ReadLatencies {
  // The histograms have the same bucket bounds as etcd's (etcd-P4).
  private final DurationHistogram good = new DurationHistogram(100_000, 20);
  private final DurationHistogram bad = new DurationHistogram(100_000, 20);
  private final DurationHistogram hashes = new DurationHistogram(10_000_000, 15);
  private final DurationHistogram snapshots = new DurationHistogram(10_000_000, 17);

  /// Records the latency of a range or of a transaction without writes.
  ///
  /// @param nanos the latency
  void onRead(Outcome outcome, long nanos) {
    ranges(outcome instanceof Outcome.Done).record(nanos);
  }

  void onRead(HashOutcome outcome, long nanos) {
    if (!(outcome instanceof HashOutcome.Failed)) {
      hashes.record(nanos);
    }
  }

  /// Records the duration of a snapshot that was just closed.
  ///
  /// @param nanos the time since the snapshot was taken
  void onSnapshotClosed(long nanos) {
    snapshots.record(nanos);
  }

  /// The latencies of ranges and of transactions without writes.
  ///
  /// @param done true for successful reads, false for failed ones
  public DurationHistogram ranges(boolean done) {
    return done ? good : bad;
  }

  /// The latencies of computing the hash of the keys up to a revision.
  public DurationHistogram hashes() {
    return hashes;
  }

  /// The durations of snapshots, including the time in which clients read them.
  public DurationHistogram snapshots() {
    return snapshots;
  }
}
