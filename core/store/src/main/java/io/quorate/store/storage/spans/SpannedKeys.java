package io.quorate.store.storage.spans;

import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.engine.LimitedView;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.PendingDeletes;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Reads keys from a snapshot of the engine, and skips the spans that need no scan.
public final class SpannedKeys extends EngineKeys {
  /// About how many spans a read may scan before it tries to speed up later reads, by remembering
  /// its count of keys or by having the spans' revision bounds tightened. For so few spans,
  /// scanning again is cheaper.
  private static final int FEW_SPANS = 3;

  /// The number of keys from a [CachedSpan] that count as one unit of a read's work. Reading them
  /// takes about as long as one step of an engine's cursor.
  private static final int CACHED_KEYS_PER_STEP = 4;

  /// Tells a walk over the spans in which order to visit them, and which of them it may skip.
  public interface Search {
    /// Returns the order in which to visit the parts of the range. The most promising part comes
    /// first.
    Comparator<Bounds> order();

    /// Whether a part of the range may contain a key that the read still needs.
    boolean mayNeed(Bounds part);

    /// Whether this search relies on the spans' revision bounds, so that tighter bounds would make
    /// it faster.
    boolean usesBounds();
  }

  private static final Search ALL_IN_ORDER =
      new Search() {
        @Override
        public Comparator<Bounds> order() {
          return Comparator.comparing(part -> part.keys().from());
        }

        @Override
        public boolean mayNeed(Bounds part) {
          return true;
        }

        @Override
        public boolean usesBounds() {
          return false;
        }
      };

  private final EngineView snapshot;
  private final long newest;
  private final SpanTree tree;
  private final RecentCounts counts;
  private final Spans spans;

  /// The number of spans that the current count of keys had to scan, because they had changed and
  /// their summaries did not apply. A span with an unknown summary counts as more than [#FEW_SPANS]
  /// spans.
  private int changedSpans;

  /// The last revision up to which the summaries of spans are trusted. A span that has changed
  /// after this revision is always scanned.
  private long lastExact = Long.MAX_VALUE;

  /// Creates a reader of a snapshot that uses the given tree of spans.
  ///
  /// @param newest the revision of the snapshot
  /// @param tree the spans, which must include all changes up to that revision
  /// @param spans receives reports of the spans that have slowed a read
  SpannedKeys(
      EngineView snapshot,
      PendingDeletes pending,
      long newest,
      SpanTree tree,
      RecentCounts counts,
      Spans spans) {
    super(snapshot, pending);
    this.snapshot = snapshot;
    this.newest = newest;
    this.tree = tree;
    this.counts = counts;
    this.spans = spans;
  }

  /// Returns a view of the same keys as they were before the given pending delete and all later
  /// ones. The tree of spans may already include parts of that delete which the snapshot lacks. So
  /// the tree is not trusted for spans that have changed at the delete's revision or later.
  @Override
  protected EngineKeys before(PendingDelete delete) {
    var earlier =
        new SpannedKeys(
            snapshot, pending().before(delete), newest, tree, new RecentCounts(), spans);
    earlier.lastExact = delete.revision() - 1;
    return earlier;
  }

  @Override
  public Walk walk(KeyRange range, long revision) {
    return range.isSingle() ? super.walk(range, revision) : search(range, revision, ALL_IN_ORDER);
  }

  /// Iterates over the keys of those spans that a search may need. The keys of each span are in
  /// order, and the spans are in the order of the search.
  public Walk search(KeyRange range, long revision, Search search) {
    return new SpanWalk(range, Math.min(revision, newest), search);
  }

  @Override
  public long count(KeyRange range, long revision) {
    if (range.isSingle() || range.isEmpty()) {
      return super.count(range, revision);
    }
    long at = Math.min(revision, newest);
    var earlier = counts.containing(range, at);
    changedSpans = 0;
    long keys =
        earlier == null
            ? count(tree, range, at)
            : earlier.keys()
                - count(tree, new KeyRange(earlier.range().from(), range.from(), false), at);
    if (earlier != null || changedSpans > FEW_SPANS) {
      counts.add(range, at, keys, earlier);
    }
    return keys;
  }

  private long count(SpanTree part, KeyRange range, long revision) {
    if (!mayHaveKeys(part, range, revision)) {
      return 0;
    }
    var common = part.keys().intersect(range);
    boolean isExact = isExact(part, revision);
    if (isExact && common.equals(part.keys())) {
      return part.summary().live();
    } else if (part instanceof SpanTree.Fork fork) {
      return count(fork.left(), range, revision) + count(fork.right(), range, revision);
    }
    if (!isExact) {
      changedSpans += part.summary().isKnown() ? 1 : FEW_SPANS + 1;
    }
    return Keys.count(scan((SpanTree.Span) part, common, revision));
  }

  /// Announces that the keys of a range are about to be read. A short read is aborted here if there
  /// are too many of them.
  ///
  /// @param limit the maximum number of keys that will be read
  public void expectKeys(KeyRange range, long revision, long limit, boolean withValues) {
    if (snapshot instanceof LimitedView limited) {
      limited.expectKeys(
          Math.min(limit, atLeast(tree, range, Math.min(revision, newest))), withValues);
    }
  }

  /// Returns a lower bound on the number of keys in a range, by counting only the spans that need
  /// no scan.
  private long atLeast(SpanTree part, KeyRange range, long revision) {
    if (!part.keys().overlaps(range)) {
      return 0;
    } else if (part.keys().intersect(range).equals(part.keys())) {
      return isExact(part, revision) ? part.summary().live() : 0;
    }
    return part instanceof SpanTree.Fork fork
        ? atLeast(fork.left(), range, revision) + atLeast(fork.right(), range, revision)
        : 0;
  }

  /// Iterates over the keys of one span at a revision, from the cached span if possible and
  /// otherwise from the engine.
  ///
  /// @param range the keys to read, which must lie within the span
  private Walk scan(SpanTree.Span span, KeyRange range, long revision) {
    var cached = span.cached();
    if (cached == null) {
      return new Scan(span, super.walk(range, revision));
    } else if (!cached.covers(revision)
        || !spans.mayReadCached(newest)
        || lastExact != Long.MAX_VALUE
        || pending().mayHide(span.keys(), NEWEST)) {
      return super.walk(range, revision);
    }
    var live = cached.live(range.equals(span.keys()) ? KeyRange.ALL : range, revision);
    if (snapshot instanceof LimitedView limited) {
      limited.take(1 + span.summary().weight() / CACHED_KEYS_PER_STEP);
    }
    return new Listed(live);
  }

  /// A scan of a span in the engine. Once it has passed a quarter of the span's keys, it asks for
  /// the span to be cached.
  private final class Scan extends AbstractWalk {
    private final SpanTree.Span span;
    private final Walk stored;
    private long passed;

    Scan(SpanTree.Span span, Walk stored) {
      this.span = span;
      this.stored = stored;
    }

    @Override
    public boolean next() {
      if (++passed == 2 + span.summary().live() / 4) {
        spans.want(span);
      }
      return stored.next() && found(stored.found());
    }

    @Override
    public void close() {
      stored.close();
    }
  }

  /// Whether the summary counts the live keys at a revision. A summary does not account for pending
  /// deletes.
  private boolean isExact(SpanTree part, long revision) {
    return part.summary().isExactAt(revision) && !pending().mayHide(part.keys(), revision);
  }

  private boolean mayHaveKeys(SpanTree part, KeyRange range, long revision) {
    var summary = part.summary();
    return part.keys().overlaps(range)
        && (!summary.isExactAt(Math.min(revision, lastExact))
            || (summary.live() > 0
                && !pending().hidesAll(part.keys(), summary.mod().max(), revision)));
  }

  private record Candidate(SpanTree part, Bounds bounds) {}

  /// A walk that visits the spans of the tree by a best-first search.
  private final class SpanWalk extends AbstractWalk {
    private final KeyRange range;
    private final long revision;
    private final Search search;
    private final PriorityQueue<Candidate> candidates;
    private @Nullable Walk current;
    private int looseSpans;

    SpanWalk(KeyRange range, long revision, Search search) {
      this.range = range;
      this.revision = revision;
      this.search = search;
      this.candidates =
          new PriorityQueue<>(Comparator.comparing(Candidate::bounds, search.order()));
      offer(tree);
    }

    private void offer(SpanTree part) {
      if (mayHaveKeys(part, range, revision)) {
        var summary = part.summary();
        var keys = part.keys().intersect(range);
        candidates.add(
            new Candidate(
                part, new Bounds(keys, summary.createAt(revision), summary.modAt(revision))));
      }
    }

    @Override
    public boolean next() {
      while (current == null || !current.next()) {
        close();
        current = nextSpan();
        if (current == null) {
          return false;
        }
      }
      return found(current.found());
    }

    private @Nullable Walk nextSpan() {
      for (var best = candidates.poll(); best != null; best = candidates.poll()) {
        if (!search.mayNeed(best.bounds)) {
          continue;
        }
        if (best.part instanceof SpanTree.Fork fork) {
          offer(fork.left());
          offer(fork.right());
        } else {
          if (search.usesBounds() && best.part.summary().isLoose() && ++looseSpans == FEW_SPANS) {
            spans.onLoose(range);
          }
          return scan((SpanTree.Span) best.part, best.bounds.keys(), revision);
        }
      }
      return null;
    }

    @Override
    public void close() {
      if (current != null) {
        current.close();
        current = null;
      }
    }
  }
}
