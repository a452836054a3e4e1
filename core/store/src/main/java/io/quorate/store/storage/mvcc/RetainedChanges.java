package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;

/// Iterates over the changes that a store retains, in order: all changes since the compacted
/// revision, and each key's last change before that revision, unless that change is an old delete.
/// The result does not depend on how many compacted versions have been deleted from the engine.
public final class RetainedChanges implements AutoCloseable {
  private final Keys keys;
  private final Keys.Changes changes;
  private final long compacted;
  private final boolean isRemoved;
  private final long end;

  // The position of the current change is decoded only once, because a reader asks for it several
  // times.
  private long mod;
  private int sub;

  /// Creates an iteration over the retained changes in a range of revisions.
  ///
  /// @param removed the purge progress in this state
  /// @param from the first revision
  /// @param end the last revision
  public RetainedChanges(
      Keys keys, Meta.Revisions revisions, Meta.PurgeProgress removed, long from, long end) {
    this(keys, keys.changes(from), revisions, removed, end);
  }

  /// Creates an iteration that filters the stored changes of an existing iterator.
  ///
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

  /// Moves to the next retained change, and returns false at the end.
  public boolean next() {
    while (nextStored()) {
      if (isRetained()) {
        return true;
      }
    }
    return false;
  }

  /// Moves to the next retained change like [#next()], but with fewer seeks, for a caller that
  /// iterates over the whole store.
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
    if (!changes.next()) {
      return false;
    }
    mod = changes.mod();
    sub = changes.sub();
    return mod <= end;
  }

  /// Whether the purge has caught up with the compaction, so that every change in the engine is a
  /// retained one.
  public boolean retainsAllStored() {
    return isRemoved;
  }

  public boolean isRetained() {
    return isRemoved || mod > compacted || isKept();
  }

  private boolean isKept() {
    var last = keys.last(KeyValues.key(changes.keyValue()), compacted);
    return last != null
        && last.mod() == mod
        // For a pending delete, `last.sub()` is only a lower bound: see PendingDeletes.last.
        && last.sub() <= sub
        && (!last.isDelete() || last.mod() == compacted);
  }

  public long mod() {
    return mod;
  }

  public int sub() {
    return sub;
  }

  public Bytes keyValue() {
    return changes.keyValue();
  }

  /// Returns the length of the current change's key-value: see [Keys.Changes#length].
  public int length() {
    return changes.length();
  }

  /// Writes the current change in the form over which the store's hashes are computed.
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
