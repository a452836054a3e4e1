package io.quorate.server.metrics;

import io.quorate.api.quorate.RequestCounts;
import io.quorate.api.quorate.RequestSample;
import io.quorate.node.DurationHistogram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The rates and latencies of requests in the last minutes, computed from readings of counters that
/// only grow.
final class RequestHistory {
  static final int KEPT = 150;

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The durations of all requests up to a time. The histograms must not change afterwards.
  record Reading(long nanos, DurationHistogram reads, DurationHistogram writes) {}

  private record Entry(long end, RequestSample sample) {}

  private final Deque<Entry> oldestFirst = new ArrayDeque<>();
  private Reading last;

  RequestHistory(Reading first) {
    last = first;
  }

  void add(Reading next) {
    var sample =
        RequestSample.newBuilder()
            .setMillis((int) ((next.nanos - last.nanos) / NANOS_PER_MILLI))
            .setReads(between(last.reads, next.reads))
            .setWrites(between(last.writes, next.writes));
    oldestFirst.addLast(new Entry(next.nanos, sample.build()));
    if (oldestFirst.size() > KEPT) {
      oldestFirst.removeFirst();
    }
    last = next;
  }

  List<RequestSample> samples(long now) {
    return oldestFirst.stream()
        .map(entry ->
            entry.sample.toBuilder()
                .setAgeMillis((int) ((now - entry.end) / NANOS_PER_MILLI))
                .build())
        .toList();
  }

  private static RequestCounts between(DurationHistogram before, DurationHistogram after) {
    long count = after.count() - before.count();
    return count == 0
        ? RequestCounts.getDefaultInstance()
        : RequestCounts.newBuilder()
            .setCount((int) count)
            .setMedianMicros(micros(before, after, 0.5 * count))
            .setP99Micros(micros(before, after, 0.99 * count))
            .build();
  }

  /// Returns the duration in microseconds of the request that has the given rank among those
  /// between two readings. The value is interpolated within its histogram bucket.
  private static int micros(DurationHistogram before, DurationHistogram after, double rank) {
    double left = rank;
    long low = 0;
    for (int bucket = 0; bucket < after.buckets(); bucket++) {
      long inside = after.count(bucket) - before.count(bucket);
      long high = after.boundNanos(bucket);
      if (inside >= left) {
        return (int) ((low + (high - low) * left / inside) / NANOS_PER_MICRO);
      }
      left -= inside;
      low = high;
    }
    return (int) (low / NANOS_PER_MICRO);
  }
}
