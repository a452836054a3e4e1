package io.quorate.server.rocksdb;

import io.quorate.node.DurationHistogram;

/// Durations of storage operations. Written by the storage's threads and read by the loop.
public final class StorageTimes {
  // The histograms have the same buckets as etcd's (etcd-P4).
  private final DurationHistogram writes = new DurationHistogram(1_000_000, 14);
  private final DurationHistogram flushes = new DurationHistogram(1_000_000, 14);
  private final DurationHistogram defragmentations = new DurationHistogram(100_000_000, 13);
  private int defragmenting;
  private int snapshots;

  synchronized void onWrite(long nanos) {
    writes.record(nanos);
  }

  synchronized void onFlush(long nanos) {
    flushes.record(nanos);
  }

  synchronized void onDefragmentStart() {
    defragmenting++;
  }

  synchronized void onDefragmentEnd(long nanos) {
    defragmenting--;
    defragmentations.record(nanos);
  }

  synchronized void onSnapshotOpen() {
    snapshots++;
  }

  synchronized void onSnapshotClose() {
    snapshots--;
  }

  /// Durations of writes.
  public synchronized DurationHistogram writes() {
    return writes.copy();
  }

  /// Durations of flushes.
  public synchronized DurationHistogram flushes() {
    return flushes.copy();
  }

  /// Durations of defragmentations.
  public synchronized DurationHistogram defragmentations() {
    return defragmentations.copy();
  }

  /// Number of running defragmentations.
  public synchronized int defragmenting() {
    return defragmenting;
  }

  /// Number of open snapshots.
  public synchronized int snapshots() {
    return snapshots;
  }
}
