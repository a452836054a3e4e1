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
    this.keys = keys;
    this.changes = keys.changes(from);
    this.compacted = revisions.compacted();
    this.isRemoved = removed.done() >= revisions.compacted();
    this.end = end;
  }

  /// @return false at the end
  public boolean next() {
    while (changes.next() && changes.mod() <= end) {
      if (isRemoved || changes.mod() > compacted || isKept()) {
        return true;
      }
    }
    return false;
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
