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

  /// The index in `open`; -1 if it is not listed.
  private int index = -1;

  private @Nullable TransactionId lockedBy;

  /// The newest revision at which no key was locked yet; 0 if one was locked from the start.
  private long freeUpTo;

  /// @param open all guards of reads that are not over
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

  /// The transaction that invalidates a result of this revision; null if the result is valid.
  public @Nullable TransactionId lockedAt(long revision) {
    return revision <= freeUpTo ? null : lockedBy;
  }

  /// The transaction that has locked a key; null if there is none.
  public @Nullable TransactionId lockedBy() {
    return lockedBy;
  }

  /// The read is over.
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
