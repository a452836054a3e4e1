package io.quorate.store.etcd.keys;

import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.PendingDelete;
import java.util.List;

/// Counts the keys and bytes that a store has written since it was opened.
public final class WriteCounts {
  private long puts;
  private long deletes;
  private long bytes;

  void add(List<Change> changes, List<PendingDelete> pending) {
    for (var delete : pending) {
      deletes += delete.count();
    }
    for (var change : changes) {
      if (change.version().isDelete()) {
        deletes++;
      } else {
        puts++;
        bytes += change.keyValue().length();
      }
    }
  }

  public void addDeletes(int keys) {
    deletes += keys;
  }

  /// Returns the number of keys that were put.
  public long puts() {
    return puts;
  }

  /// Returns the number of keys that were deleted.
  public long deletes() {
    return deletes;
  }

  /// Returns the number of bytes that were put, in their stored form.
  public long bytes() {
    return bytes;
  }
}
