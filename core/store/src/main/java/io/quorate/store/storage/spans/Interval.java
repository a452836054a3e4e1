package io.quorate.store.storage.spans;

/// The revisions from `min` to `max`, both included.
public record Interval(long min, long max) {
  static final Interval NONE = new Interval(Long.MAX_VALUE, 0);
  static final Interval ALL = new Interval(0, Long.MAX_VALUE);

  static Interval of(long revision) {
    return new Interval(revision, revision);
  }

  /// Returns the smallest interval that contains both this interval and `other`.
  Interval with(Interval other) {
    return new Interval(Math.min(min, other.min), Math.max(max, other.max));
  }

  boolean endsAt(long revision) {
    return revision == min || revision == max;
  }
}
