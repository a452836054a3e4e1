package io.quorate.server.disk;

import io.quorate.node.DurationHistogram;

/// Histograms of all flush durations, and the average of the latest ones. Written by the flushing
/// thread and read by the loop.
public final class FlushTimes {
  private static final int WINDOW = 128;

  /// The average flush duration, in nanoseconds, from which flushes must not run on the loop.
  private static final long SLOW = 1_000_000;

  private final long[] last = new long[WINDOW];
  private int next;
  private long sum;

  // The histograms have the same buckets as etcd's (etcd-P4).
  private final DurationHistogram writes = new DurationHistogram(1_000_000, 14);
  private final DurationHistogram flushes = new DurationHistogram(1_000_000, 14);
  private long bytes;

  /// Records the size and the durations of one flush.
  ///
  /// @param writing duration of the write call in nanoseconds
  /// @param flushing duration of the fsync in nanoseconds
  synchronized void record(int written, long writing, long flushing) {
    writes.record(writing);
    flushes.record(flushing);
    bytes += written;
    record(writing + flushing);
  }

  private void record(long nanos) {
    sum += nanos - last[next];
    last[next] = nanos;
    next = (next + 1) % WINDOW;
  }

  /// Whether the last flushes took less than a millisecond on average. A few may take longer,
  /// because on a busy machine the scheduler causes such outliers, not the disk.
  synchronized boolean areShort() {
    return sum < SLOW * WINDOW;
  }

  /// Durations of write calls.
  public synchronized DurationHistogram writes() {
    return writes.copy();
  }

  /// Durations of fsync calls.
  public synchronized DurationHistogram flushes() {
    return flushes.copy();
  }

  /// Number of bytes written and forced.
  public synchronized long bytes() {
    return bytes;
  }
}
