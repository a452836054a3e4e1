package io.quorate.store.etcd.commit;

import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects whether a transaction has locked keys of a read before the read took its snapshot. The
/// result of the read is then invalid, because it may lack writes of the transaction that are
/// already visible in other groups.
public final class ReadGuard implements AutoCloseable {
  final List<KeyRange> keys;
  private final List<ReadGuard> open;

  /// The index of this guard in the list `open`; -1 if it is not in that list.
  private int index = -1;

  private @Nullable TransactionId lockedBy;

  /// The newest revision at which none of the guarded keys was locked yet; 0 if one of them was
  /// locked when the read began.
  private long freeUpTo;

  /// Creates the guard of one read, and adds it to `open` unless a key is locked already.
  ///
  /// @param open the guards of all reads that are still running
  ReadGuard(List<KeyRange> keys, @Nullable TransactionId lockedBy, List<ReadGuard> open) {
    this.keys = keys;
    this.lockedBy = lockedBy;
    this.open = open;
    if (lockedBy == null) {
      index = open.size();
      open.add(this);
    }
  }

  void onLock(TransactionId by, long revision) {
    if (lockedBy == null) {
      lockedBy = by;
      freeUpTo = revision;
    }
  }

  /// Returns the transaction whose lock invalidates a read result from the given revision; null if
  /// that result is valid.
  public @Nullable TransactionId lockedAt(long revision) {
    return revision <= freeUpTo ? null : lockedBy;
  }

  /// Returns the transaction that has locked one of the guarded keys; null if there is none.
  public @Nullable TransactionId lockedBy() {
    return lockedBy;
  }

  /// Stops watching for locks, because the read is over.
  @Override
  public void close() {
    if (index >= 0) {
      var last = open.removeLast();
      if (last != this) {
        open.set(index, last);
        last.index = index;
      }
      index = -1;
    }
  }
}
