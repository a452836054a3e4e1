package io.quorate.store.etcd.watch;

import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import org.jspecify.annotations.Nullable;

/// Iterates over the changes in a fixed state, in order, beginning at a given revision. The
/// iterator is initially positioned before the first change. It is not thread-safe, and is valid
/// only within the read that it is passed to.
public final class History implements AutoCloseable {
  private final Keys keys;
  private final Meta.Revisions revisions;
  private final RetainedChanges content;

  public History(StoreView state, long from) {
    this.keys = state.keys();
    this.revisions = state.revisions();
    this.content =
        new RetainedChanges(
            keys, revisions, Meta.purgeProgress(state.engine()), from, revisions.newest());
  }

  /// Returns the compacted revision, below which changes are discarded; -1 before the first
  /// compaction.
  public long compacted() {
    return revisions.compacted();
  }

  /// Returns the newest revision of the store state that this history reads.
  public long newest() {
    return revisions.newest();
  }

  /// Iterates over the keys of a range that existed at a revision, in key order.
  public Keys.Walk walk(KeyRange range, long revision) {
    return keys.walk(range, revision);
  }

  /// Advances to the next change.
  ///
  /// @return false if there is none
  public boolean next() {
    return content.next();
  }

  public long revision() {
    return content.mod();
  }

  public Bytes key() {
    return KeyValues.key(content.keyValue());
  }

  /// Returns the current change as an event for watchers.
  ///
  /// @param previousToo whether to read the previous key-value as well; it is missing if it was
  ///   compacted
  public Event event(boolean previousToo) {
    var keyValue = content.keyValue();
    var version = KeyValues.ofStored(keyValue);
    return new Event(
        content.mod(),
        version.isDelete(),
        keyValue,
        previousToo && !version.isCreation() ? previous(KeyValues.key(keyValue)) : null);
  }

  private @Nullable Bytes previous(Bytes key) {
    long before = content.mod() - 1;
    var version = before < revisions.compacted() ? null : keys.live(key, before);
    return version == null ? null : keys.keyValue(key, version);
  }

  @Override
  public void close() {
    content.close();
  }
}
