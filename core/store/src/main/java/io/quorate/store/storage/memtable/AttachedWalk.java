package io.quorate.store.storage.memtable;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.Keys;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Iterates over the keys attached to a lease now. Merges those in the engine with those in the
/// memtables, which take precedence.
final class AttachedWalk extends Keys.AbstractWalk {
  private final Keys.Walk below;
  private final Iterator<Change> above;
  private final Memtables memtables;

  private @Nullable Bytes belowKey;
  private @Nullable Change aboveChange;

  /// Creates a walk that merges two sources of attached keys.
  ///
  /// @param below attached keys in the engine
  /// @param above attached keys in the memtables, in key order
  AttachedWalk(Keys.Walk below, Iterator<Change> above, Memtables memtables) {
    this.below = below;
    this.above = above;
    this.memtables = memtables;
    moveBelow();
    moveAbove();
  }

  private void moveBelow() {
    do {
      belowKey = below.next() ? below.key() : null;
    } while (belowKey != null && memtables.newest(belowKey) != null);
  }

  private void moveAbove() {
    aboveChange = above.hasNext() ? above.next() : null;
  }

  @Override
  public boolean next() {
    var ofEngine = belowKey;
    var change = aboveChange;
    if (change != null && (ofEngine == null || change.key().compareTo(ofEngine) < 0)) {
      moveAbove();
      return found(change.key(), change.version());
    } else if (ofEngine != null) {
      var version = below.version();
      moveBelow();
      return found(ofEngine, version);
    }
    return false;
  }

  @Override
  public void close() {
    below.close();
  }
}
