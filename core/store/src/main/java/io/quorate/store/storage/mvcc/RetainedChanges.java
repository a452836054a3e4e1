package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;

/// Iterates over the changes that a store retains, in order: all changes since the compacted
/// revision, and from before it the last change of each key, unless that is an old delete. The
/// result does not depend on how many compacted versions have been deleted from the engine.
public final class RetainedChanges implements AutoCloseable {
  private final Keys keys;
  private final Keys.Changes changes;
  private final long compacted;
  private final boolean isRemoved;
  private final long end;

  /// @param removed the purge progress in this state
  /// @param from the first revision
  /// @param end the last revision
  public RetainedChanges(
      Keys keys, Meta.Revisions revisions, Meta.PurgeProgress removed, long from, long end) {
    this(keys, keys.changes(from), revisions, removed, end);
  }

  /// @param changes an iterator over the stored changes of the same keys
  public RetainedChanges(
      Keys keys,
      Keys.Changes changes,
      Meta.Revisions revisions,
      Meta.PurgeProgress removed,
      long end) {
    this.keys = keys;
    this.changes = changes;
    this.compacted = revisions.compacted();
    this.isRemoved = removed.done() >= revisions.compacted();
    this.end = end;
  }

  /// @return false at the end
  public boolean next() {
    while (nextStored()) {
      if (isRetained()) {
        return true;
      }
    }
    return false;
  }

  /// Like [#next()], with fewer seeks for a caller that passes the whole store.
  ///
  /// @param live the positions of the versions that were live at the compacted revision
  public boolean next(LivePositions live) {
    while (nextStored()) {
      boolean isCovered = !isRemoved && mod() < compacted && live.covers(mod(), sub());
      if (isCovered ? live.contains(mod(), sub()) : isRetained()) {
        return true;
      }
    }
    return false;
  }

  /// Moves to the next change, even if a compaction has discarded it. A caller that bounds its
  /// steps needs this, because millions of discarded changes may follow each other.
  ///
  /// @return false at the end
  public boolean nextStored() {
    return changes.next() && changes.mod() <= end;
  }

  public boolean isRetained() {
    return isRemoved || changes.mod() > compacted || isKept();
  }

  private boolean isKept() {
    var last = keys.last(KeyValues.key(changes.keyValue()), compacted);
    return last != null
        && last.mod() == changes.mod()
        && last.sub() <= changes.sub() // see PendingDeletes.last
        && (!last.isDelete() || last.mod() == compacted);
  }

  public long mod() {
    return changes.mod();
  }

  public int sub() {
    return changes.sub();
  }

  public Bytes keyValue() {
    return changes.keyValue();
  }

  /// See [Keys.Changes#length].
  public int length() {
    return changes.length();
  }

  /// Writes the change in the form that hashes cover.
  public void write(WireWriter out) {
    out.u64(mod());
    out.u32(sub());
    out.bytes(keyValue());
  }

  @Override
  public void close() {
    changes.close();
  }
}
