package io.quorate.store.storage.spans;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Adjacent spans as an immutable, balanced binary tree.
sealed interface SpanTree {
  KeyRange keys();

  Summary summary();

  /// The number of spans in this tree.
  int size();

  /// The heap use of the cached spans.
  long cachedBytes();

  /// A leaf of the tree, which is one span.
  ///
  /// @param cached the span's keys on the heap; null if the span is not cached
  record Span(KeyRange keys, Summary summary, @Nullable CachedSpan cached) implements SpanTree {
    Span(KeyRange keys, Summary summary) {
      this(keys, summary, null);
    }

    Span with(@Nullable CachedSpan other) {
      return new Span(keys, summary, other);
    }

    @Override
    public long cachedBytes() {
      return cached == null ? 0 : cached.bytes();
    }

    @Override
    public int size() {
      return 1;
    }
  }

  /// An inner node of the tree, which joins the spans of two subtrees.
  record Fork(
      SpanTree left, SpanTree right, KeyRange keys, Summary summary, int size, long cachedBytes)
      implements SpanTree {
    Fork(SpanTree left, SpanTree right) {
      this(
          left,
          right,
          new KeyRange(left.keys().from(), right.keys().to(), false),
          left.summary().beside(right.summary()),
          left.size() + right.size(),
          left.cachedBytes() + right.cachedBytes());
    }
  }

  /// Builds a balanced tree.
  ///
  /// @param spans at least one span. The spans must be adjacent and in key order
  static SpanTree of(List<Span> spans) {
    int half = spans.size() / 2;
    return half == 0
        ? spans.getFirst()
        : new Fork(of(spans.subList(0, half)), of(spans.subList(half, spans.size())));
  }

  /// All spans, in order.
  default List<Span> spans() {
    var spans = new ArrayList<Span>(size());
    addTo(spans);
    return spans;
  }

  private void addTo(List<Span> spans) {
    switch (this) {
      case Span span -> spans.add(span);
      case Fork fork -> {
        fork.left.addTo(spans);
        fork.right.addTo(spans);
      }
    }
  }

  /// Counts the live keys of the spans that lie completely within a range and whose summaries are
  /// known.
  default long liveWithin(KeyRange range) {
    if (!keys().overlaps(range)) {
      return 0;
    } else if (summary().isKnown() && keys().intersect(range).equals(keys())) {
      return summary().live();
    }
    return this instanceof Fork fork
        ? fork.left.liveWithin(range) + fork.right.liveWithin(range)
        : 0;
  }

  /// The first span that overlaps a range and passes a test; null if there is none.
  ///
  /// @param test must also pass for the summary of each subtree that contains a matching span
  default @Nullable Span first(KeyRange range, Predicate<Summary> test) {
    if (!test.test(summary()) || !keys().overlaps(range)) {
      return null;
    }
    return switch (this) {
      case Span span -> span;
      case Fork fork -> {
        var found = fork.left.first(range, test);
        yield found != null ? found : fork.right.first(range, test);
      }
    };
  }

  /// Returns a copy of this tree whose summaries and cached spans include the given changes.
  ///
  /// @param changes the last change of each changed key, in key order
  /// @param update changes a cached span, or returns null to drop it
  default SpanTree after(
      List<Change> changes, BiFunction<CachedSpan, List<Change>, @Nullable CachedSpan> update) {
    if (changes.isEmpty() || (size() == 1 && !summary().isKnown())) {
      return this;
    }
    return switch (this) {
      case Span span -> {
        var summary = span.summary;
        for (var change : changes) {
          summary = summary.after(change.versionBefore(0), change.version());
        }
        yield new Span(
            span.keys, summary, span.cached == null ? null : update.apply(span.cached, changes));
      }
      case Fork fork -> {
        int cut = countBefore(changes, fork.right.keys().from());
        yield new Fork(
            fork.left.after(changes.subList(0, cut), update),
            fork.right.after(changes.subList(cut, changes.size()), update));
      }
    };
  }

  /// Returns a copy of this tree that drops the cached keys of those spans that overlap `range` and
  /// match `isDropped`.
  default SpanTree uncached(KeyRange range, Predicate<CachedSpan> isDropped) {
    if (cachedBytes() == 0 || !keys().overlaps(range)) {
      return this;
    }
    return switch (this) {
      case Span span -> span.cached != null && isDropped.test(span.cached) ? span.with(null) : span;
      case Fork fork ->
          new Fork(fork.left.uncached(range, isDropped), fork.right.uncached(range, isDropped));
    };
  }

  private static int countBefore(List<Change> changes, Bytes key) {
    int low = 0;
    int high = changes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (changes.get(middle).key().compareTo(key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns a copy of this tree in which `parts` replace the span that begins at the same key. A
  /// subtree is rebuilt if one of its sides then has more than three quarters of its spans.
  default SpanTree split(List<Span> parts) {
    if (!(this instanceof Fork fork)) {
      return of(parts);
    }
    var changed =
        fork.left.keys().contains(parts.getFirst().keys.from())
            ? new Fork(fork.left.split(parts), fork.right)
            : new Fork(fork.left, fork.right.split(parts));
    int larger = Math.max(changed.left.size(), changed.right.size());
    return 4L * larger > 3L * changed.size ? of(changed.spans()) : changed;
  }
}
