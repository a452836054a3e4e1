package io.quorate.store.storage.mvcc;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the stored changes, and inserts among them the changes that pending deletes have
/// yet to write.
final class CompletedChanges implements Keys.Changes {
  private final Keys.Changes stored;
  private final EngineKeys keys;
  private final ArrayDeque<PendingDelete> deletes;

  /// The walk over the keys of the first pending delete; null until its first change is reached.
  private Keys.@Nullable Walk deleted;

  /// Whether `stored` is at a change that has not been returned yet.
  private boolean isStoredWaiting;

  private boolean hasStoredEnded;
  private long mod;
  private int sub;

  /// Creates an iteration that merges the stored changes with those of the pending deletes.
  ///
  /// @param deletes the pending deletes in order. None may be older than the first revision of the
  ///   iteration
  CompletedChanges(Keys.Changes stored, List<PendingDelete> deletes, EngineKeys keys) {
    this.stored = stored;
    this.deletes = new ArrayDeque<>(deletes);
    this.keys = keys;
  }

  @Override
  public boolean next() {
    if (deleted != null && nextDeleted(deleted)) {
      return true;
    }
    if (!isStoredWaiting && !hasStoredEnded) {
      isStoredWaiting = stored.next();
      hasStoredEnded = !isStoredWaiting;
    }
    var delete = deletes.peekFirst();
    if (delete != null && (hasStoredEnded || precedesStored(delete))) {
      mod = delete.revision();
      sub = delete.sub() - 1;
      deleted = keys.deletedBy(delete);
      return nextDeleted(deleted);
    } else if (hasStoredEnded) {
      return false;
    }
    isStoredWaiting = false;
    mod = stored.mod();
    sub = stored.sub();
    return true;
  }

  private boolean precedesStored(PendingDelete delete) {
    return delete.revision() < stored.mod()
        || (delete.revision() == stored.mod() && delete.sub() < stored.sub());
  }

  private boolean nextDeleted(Keys.Walk walk) {
    var delete = requireNonNull(deletes.peekFirst());
    int passed = sub + 1 - delete.sub();
    if ((!delete.isCounted() || passed < delete.count()) && walk.next()) {
      sub++;
      return true;
    }
    require(passed >= Math.max(1, delete.count()), "the engine lacks keys of %s", delete);
    walk.close();
    deleted = null;
    deletes.removeFirst();
    return false;
  }

  @Override
  public long mod() {
    return mod;
  }

  @Override
  public int sub() {
    return sub;
  }

  @Override
  public Bytes keyValue() {
    return deleted == null
        ? stored.keyValue()
        : KeyValues.encode(deleted.key(), Version.deleted(mod, sub), Bytes.EMPTY);
  }

  @Override
  public int length() {
    return deleted == null ? stored.length() : keyValue().length();
  }

  @Override
  public void close() {
    if (deleted != null) {
      deleted.close();
    }
    stored.close();
  }
}
