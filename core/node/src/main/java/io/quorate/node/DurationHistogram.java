package io.quorate.node;

/// A histogram of durations. Each bucket is twice as wide as the one before, so recording a
/// duration costs a division and two additions.
///
/// Not thread-safe: use it in one thread, or under a lock.
public final class DurationHistogram {
  private final long firstBoundNanos;
  private final long[] counts;
  private long count;
  private long sumNanos;

  /// Creates an empty histogram.
  ///
  /// @param firstBoundNanos the upper bound of the first bucket, more than 0
  /// @param buckets the number of buckets with an upper bound; one more counts all longer durations
  public DurationHistogram(long firstBoundNanos, int buckets) {
    this.firstBoundNanos = firstBoundNanos;
    this.counts = new long[buckets + 1];
  }

  public void record(long nanos) {
    long beyond = (Math.max(nanos, 1) - 1) / firstBoundNanos;
    counts[Math.min(Long.SIZE - Long.numberOfLeadingZeros(beyond), counts.length - 1)]++;
    count++;
    sumNanos += nanos;
  }

  /// The number of buckets with an upper bound.
  public int buckets() {
    return counts.length - 1;
  }

  /// The upper bound of a bucket, inclusive.
  public long boundNanos(int bucket) {
    return firstBoundNanos << bucket;
  }

  /// Returns the number of durations in one bucket. The count is not cumulative: it includes only
  /// durations above the bound of the previous bucket.
  ///
  /// @param bucket counts from 0; [#buckets] is the one for longer durations
  public long count(int bucket) {
    return counts[bucket];
  }

  /// The number of all durations.
  public long count() {
    return count;
  }

  /// The sum of all durations.
  public long sumNanos() {
    return sumNanos;
  }

  /// Returns a copy of this histogram, which another thread may read.
  public DurationHistogram copy() {
    return plus(new DurationHistogram(firstBoundNanos, buckets()));
  }

  /// Returns a new histogram with the durations of both this one and `other`.
  ///
  /// @param other must have the same bounds
  public DurationHistogram plus(DurationHistogram other) {
    if (other.firstBoundNanos != firstBoundNanos || other.buckets() != buckets()) {
      throw new IllegalArgumentException("histograms with different bounds");
    }
    var both = new DurationHistogram(firstBoundNanos, buckets());
    for (int i = 0; i < counts.length; i++) {
      both.counts[i] = counts[i] + other.counts[i];
    }
    both.count = count + other.count;
    both.sumNanos = sumNanos + other.sumNanos;
    return both;
  }
}
