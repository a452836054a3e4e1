package io.quorate.store.etcd.watch;

import io.quorate.base.Bytes;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.PendingDelete;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes of one write. All have the same revision.
public final class WriteEvent {
  private final long revision;
  private final List<Change> changes;
  private final List<PendingDelete> pending;
  private final Memtable within;
  private final Keys keys;

  /// Creates the event of a write.
  ///
  /// @param changes the changes of the write, without those of its pending deletes
  /// @param within a memtable that contains these changes, and possibly others
  /// @param keys the state after the write
  public WriteEvent(
      long revision,
      List<Change> changes,
      List<PendingDelete> pending,
      Memtable within,
      Keys keys) {
    this.pending = pending;
    this.revision = revision;
    this.changes = changes;
    this.within = within;
    this.keys = keys;
  }

  public long revision() {
    return revision;
  }

  /// Whether this event lists all changes of the write. If not, the write has deleted many more
  /// keys, which can be found only through [#mayChange] and the history.
  public boolean isComplete() {
    return pending.isEmpty();
  }

  /// Returns the number of changes that this event lists, which excludes those of pending deletes.
  public int size() {
    return changes.size();
  }

  /// The size of the previous key-values, as far as it is known without reading them.
  public long previousSize() {
    long size = 0;
    for (var change : changes) {
      var before = change.versionBefore(revision);
      size += before == null ? 0 : before.size();
    }
    return size;
  }

  /// Whether the write may have changed a key of the range. The check is fast. It may give false
  /// positives, but no false negatives.
  public boolean mayChange(KeyRange range) {
    var next = within.newest().ceilingKey(range.from());
    return (next != null && range.contains(next))
        || pending.stream().anyMatch(delete -> delete.range().overlaps(range));
  }

  /// Returns the key of one of the listed changes.
  ///
  /// @param index the position of the change, from 0
  public Bytes key(int index) {
    return changes.get(index).key();
  }

  /// Returns one of the listed changes as an event for watchers.
  ///
  /// @param index the position of the change, from 0
  /// @param previousToo whether to read the previous key-value as well
  public Event event(int index, boolean previousToo) {
    var change = changes.get(index);
    return new Event(
        revision,
        change.version().isDelete(),
        change.keyValue(),
        previousToo ? previous(change) : null);
  }

  private @Nullable Bytes previous(Change change) {
    var before = change.version().isCreation() ? null : change.versionBefore(revision);
    return before == null ? null : keys.keyValue(change.key(), before);
  }
}
