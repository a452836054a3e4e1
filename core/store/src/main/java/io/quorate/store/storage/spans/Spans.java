package io.quorate.store.storage.spans;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.PendingDeletes;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The spans of a store. Only the storage worker changes them, and any thread may read them.
///
/// A flush reaches the spans before it reaches the engine. So spans that are taken after a snapshot
/// of the engine know all of its changes, and perhaps later ones.
public final class Spans {
  /// The current spans, and the spans before the last flush. A read of an older snapshot uses the
  /// earlier spans, so it need not scan the spans that a concurrent flush changes.
  ///
  /// @param revision the store's revision after the last flush
  /// @param revisionBefore the store's revision before the last flush
  private record State(SpanTree tree, long revision, SpanTree before, long revisionBefore) {}

  private final RecentCounts counts = new RecentCounts();
  private volatile State state;
  private volatile @Nullable KeyRange loose;

  /// The last revision whose changes were split over several flushes, which happens while a group
  /// follows an etcd. A snapshot taken between those flushes lacks some changes of that revision,
  /// which a cached span may already have.
  private volatile long lastSplit;

  /// The revision of the last compaction that was reported to the spans.
  private long compacted;

  /// The first keys of the spans that should be cached.
  private final TreeSet<Bytes> wanted = new TreeSet<>();

  private SpanBudget budget = new SpanBudget(0);
  private long budgetedBytes;

  /// Creates the spans of a store, at first as one span that covers all keys.
  ///
  /// @param revision the newest revision in the engine
  public Spans(long revision) {
    // A store at revision 1 is empty, because the first write has revision 2.
    var all = new SpanTree.Span(KeyRange.ALL, revision <= 1 ? Summary.EMPTY : Summary.UNKNOWN);
    state = new State(all, revision, all, revision);
  }

  /// Returns a view of the store in an engine snapshot, whose reads use the spans. The snapshot
  /// must have been taken before this call.
  public StoreView view(EngineView snapshot) {
    var revisions = Meta.revisions(snapshot);
    var now = state;
    var tree = revisions.newest() <= now.revisionBefore ? now.before : now.tree;
    var keys =
        new SpannedKeys(
            snapshot, PendingDeletes.of(snapshot), revisions.newest(), tree, counts, this);
    return new StoreView(snapshot, keys, revisions);
  }

  /// Updates the spans for a memtable that is about to be written to the engine.
  ///
  /// @param deletes the memtable's pending deletes. Their keys change without a flush, so the spans
  ///   with those keys are dropped from the cache
  public void beforeFlush(Collection<Change> changes, List<PendingDelete> deletes, long revision) {
    deletes.forEach(delete -> uncache(delete.range(), _ -> true));
    long stored = state.revision;
    if (changes.stream().anyMatch(change -> change.upTo(stored) != null)) {
      lastSplit = stored;
    }
    beforeWrite(changes, revision);
  }

  /// Updates the spans for changes that are about to be written to the engine.
  ///
  /// @param changes the last change of each changed key, in key order
  /// @param revision the engine's newest revision after the write
  public void beforeWrite(Collection<Change> changes, long revision) {
    var now = state;
    boolean isFull = isOverBudget();
    var tree =
        now.tree.after(
            List.copyOf(changes), (cached, own) -> isFull ? null : cached.after(own, compacted));
    set(
        revision == now.revision
            ? new State(tree, revision, tree, revision)
            : new State(tree, revision, now.tree, now.revision));
  }

  private synchronized void set(State next) {
    state = next;
    budget.add(next.tree.cachedBytes() - budgetedBytes);
    budgetedBytes = next.tree.cachedBytes();
  }

  /// Whether the engine is known to store more than `keys` keys in a range. The answer comes from
  /// the spans, without a read.
  public boolean hasMoreKeys(KeyRange range, long keys) {
    return state.tree.liveWithin(range) > keys;
  }

  /// Drops the remembered key counts. Call this method if a revision may have got further changes
  /// after its keys were counted.
  public void forgetCounts() {
    counts.clear();
  }

  SpanTree tree() {
    return state.tree;
  }

  /// Replaces the tree of spans with another tree, which must describe the same keys.
  void replace(SpanTree tree) {
    long revision = state.revision;
    set(new State(tree, revision, tree, revision));
  }

  void onCompaction(long revision) {
    compacted = revision;
  }

  // The methods below manage the spans that are cached on the heap.

  /// Sets the memory budget for cached spans. Without a budget, no span is cached.
  public synchronized void useBudget(SpanBudget other) {
    budget.add(-budgetedBytes);
    budget = other;
    budget.add(budgetedBytes);
  }

  void leaveBudget() {
    useBudget(new SpanBudget(0));
  }

  private synchronized boolean isOverBudget() {
    return budget.isExceeded();
  }

  public long cachedBytes() {
    return state.tree.cachedBytes();
  }

  /// Whether a read may use cached spans if `newest` is the newest revision of its snapshot. It may
  /// only if that revision is later than [#lastSplit].
  boolean mayReadCached(long newest) {
    return newest > lastSplit;
  }

  /// Asks for a span that a read has scanned to be cached. The request is ignored if the budget has
  /// no room.
  synchronized void want(SpanTree.Span span) {
    if (budget.admitsMore(budgetedBytes)) {
      wanted.add(span.keys().from());
    }
  }

  synchronized boolean hasWanted() {
    return !wanted.isEmpty();
  }

  /// Takes up to `most` spans from those that wait to be cached, and returns a key of each.
  synchronized List<Bytes> takeWanted(int most) {
    if (!budget.admitsMore(budgetedBytes)) {
      wanted.clear();
    }
    var keys = new ArrayList<Bytes>();
    while (keys.size() < most && !wanted.isEmpty()) {
      keys.add(wanted.removeFirst());
    }
    return keys;
  }

  /// Puts a span with cached keys into the tree, in place of the span with the same key range.
  void cache(SpanTree.Span span) {
    replace(tree().split(List.of(span)));
  }

  void uncache(KeyRange range, Predicate<CachedSpan> isDropped) {
    replace(tree().uncached(range, isDropped));
  }

  // The methods below track where loose (too wide) revision bounds have slowed a read.

  void onLoose(KeyRange range) {
    loose = range;
  }

  /// The last range in which loose (too wide) revision bounds have slowed a read; null if there is
  /// none.
  @Nullable KeyRange loose() {
    return loose;
  }

  void forgetLoose() {
    loose = null;
  }
}
