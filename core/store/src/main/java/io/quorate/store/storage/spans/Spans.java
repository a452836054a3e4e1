package io.quorate.store.storage.spans;

import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.PendingDeletes;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The spans of a store. Only the storage worker changes them, and any thread may read them.
///
/// A flush reaches the spans before it reaches the engine. So spans that are taken after a snapshot
/// of the engine know all of its changes, and perhaps later ones.
public final class Spans {
  /// The spans now, and before the last flush. The latter spare a snapshot from scanning the spans
  /// that a concurrent flush changes.
  ///
  /// @param revision the store's revision after the last flush
  /// @param revisionBefore the same before it
  private record State(SpanTree tree, long revision, SpanTree before, long revisionBefore) {}

  private final RecentCounts counts = new RecentCounts();
  private volatile State state;
  private volatile @Nullable KeyRange loose;

  /// @param revision the newest revision in the engine
  public Spans(long revision) {
    // The first write has revision 2.
    var all = new SpanTree.Span(KeyRange.ALL, revision <= 1 ? Summary.EMPTY : Summary.UNKNOWN);
    state = new State(all, revision, all, revision);
  }

  /// The store in a snapshot that was taken before this call.
  public StoreView view(EngineView snapshot) {
    var revisions = Meta.revisions(snapshot);
    var now = state;
    var tree = revisions.newest() <= now.revisionBefore ? now.before : now.tree;
    var keys =
        new SpannedKeys(
            snapshot,
            PendingDeletes.of(snapshot),
            revisions.newest(),
            tree,
            counts,
            range -> loose = range);
    return new StoreView(snapshot, keys, revisions);
  }

  /// Changes are about to be written to the engine.
  ///
  /// @param changes the last change of each changed key, in key order
  /// @param revision the engine's newest revision after the write
  public void beforeWrite(Collection<Change> changes, long revision) {
    var now = state;
    var tree = now.tree.after(List.copyOf(changes));
    state =
        revision == now.revision
            ? new State(tree, revision, tree, revision)
            : new State(tree, revision, now.tree, now.revision);
  }

  /// Is called when a revision may have got further changes since it was read.
  public void forgetCounts() {
    counts.clear();
  }

  SpanTree tree() {
    return state.tree;
  }

  /// @param tree describes the same keys as the present one
  void replace(SpanTree tree) {
    long revision = state.revision;
    state = new State(tree, revision, tree, revision);
  }

  /// The last range in which loose bounds have slowed a read; null if there is none.
  @Nullable KeyRange loose() {
    return loose;
  }

  void forgetLoose() {
    loose = null;
  }
}
