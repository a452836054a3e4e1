package io.quorate.store.storage.memtable;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys.Found;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.PendingDelete;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import io.quorate.store.storage.mvcc.VersionSum;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// The next part of the changes that the first pending delete has to write to an engine, as a
/// batch. The batch also records which keys remain, so the work continues after a crash without the
/// log.
///
/// Nothing else may be written to the engine between reading a slice and writing its batch.
public final class DeleteSlice {
  private final EngineView engine;
  private final boolean isCompacted;
  private final Batch batch = new Batch();
  private final TreeMap<Bytes, Change> newest = new TreeMap<>();
  private VersionSum sum = VersionSum.NONE;
  private boolean isLast;
  private int uncountedKeys;
  private int discardedVersions;

  private DeleteSlice(EngineView engine, boolean isCompacted) {
    this.isCompacted = isCompacted;
    this.engine = engine;
  }

  /// Computes the next slice of the first pending delete.
  ///
  /// @param state a state that has a pending delete
  /// @param size the size limit of the slice. A slice has at least one key, even if that key
  ///   exceeds the limit
  /// @param isCompacted whether a compaction has discarded the delete, and all changes before its
  ///   revision are purged. The slice then removes the deleted versions, and writes no history
  public static DeleteSlice of(StoreView state, DeleteRules.Slice size, boolean isCompacted) {
    var pending = state.keys().pending();
    var delete = pending.all().getFirst();
    var found = new ArrayList<Found>();
    var rest = pending.withoutFirst();
    long bytes = 0;
    try (var walk = state.keys().deletedBy(delete)) {
      while (walk.next()) {
        require(
            !delete.isCounted() || found.size() < delete.count(),
            "the engine has more keys than %s",
            delete);
        bytes += walk.key().length();
        if (!found.isEmpty() && !size.holds(found.size() + 1, bytes)) {
          rest = rest.plus(List.of(delete.after(found.size(), walk.key())));
          break;
        }
        found.add(new Found(walk.key(), walk.version()));
      }
    }
    var slice = new DeleteSlice(state.engine(), isCompacted);
    slice.isLast = rest.all().size() < pending.all().size();
    require(!slice.isLast || found.size() >= delete.count(), "the engine lacks keys of %s", delete);
    slice.uncountedKeys = delete.isCounted() ? 0 : found.size();
    slice.add(delete, found);
    rest.store(pending, slice.batch);
    return slice;
  }

  private void add(PendingDelete delete, List<Found> found) {
    var live = new EngineKeys(engine).live(found.stream().map(Found::key).toList());
    for (int i = 0; i < found.size(); i++) {
      var old = found.get(i);
      add(
          old,
          Version.deleted(delete.revision(), delete.sub() + i),
          old.version().equals(live.get(i)));
    }
  }

  /// Adds the deletion of one key to the slice's batch.
  ///
  /// @param isNewest whether `old` is still the key's live version in the engine; false if a later
  ///   put has moved it to the history
  private void add(Found old, Version delete, boolean isNewest) {
    var key = old.key();
    var escaped = Layout.escaped(key);
    var keyValue = KeyValues.encode(key, delete, Bytes.EMPTY);
    var version = delete.ofSize(keyValue.length());
    if (isNewest) {
      batch.remove(Family.IDX, Layout.newest(escaped));
      newest.put(key, new Change(key, version, keyValue, null, old.version()));
    }
    // A version that was written in the same revision as the delete is kept even after a
    // compaction. The purge of compacted versions still has to visit it, in order to find the older
    // version that it replaced.
    if (isCompacted && old.version().mod() < delete.mod()) {
      discard(escaped, old.version(), isNewest);
    } else {
      sum = sum.plus(VersionSum.of(version));
      batch.put(Family.REV, Layout.revision(version.mod(), version.sub()), keyValue);
      if (isNewest) {
        Memtable.supersede(escaped, old.version(), batch);
      }
      Memtable.supersede(escaped, version, batch);
    }
    if (old.version().lease() != 0) {
      var attached = Layout.attached(old.version().lease(), key);
      // A later put may have attached the key to the same lease again, and so overwritten this
      // lease entry. In that case the entry must stay.
      if (isNewest
          || Objects.equals(
              Version.CODEC.encode(old.version()), engine.get(Family.META, attached))) {
        batch.remove(Family.META, attached);
      }
    }
  }

  private void discard(Bytes escaped, Version old, boolean isNewest) {
    discardedVersions++;
    sum = sum.minus(VersionSum.of(old));
    batch.remove(Family.REV, Layout.revision(old.mod(), old.sub()));
    if (!isNewest) {
      batch.remove(Family.IDX, Layout.history(escaped, old.mod(), old.sub()));
    }
  }

  public Batch batch() {
    return batch;
  }

  /// The slice's changes of those keys that have no later change in the engine.
  public SortedMap<Bytes, Change> newest() {
    return newest;
  }

  /// The count and size of the versions that the slice adds, minus those of the versions that it
  /// removes.
  public VersionSum sum() {
    return sum;
  }

  /// The number of keys in the slice, if the delete command has not counted them already; otherwise
  /// 0.
  public int uncountedKeys() {
    return uncountedKeys;
  }

  public int discardedVersions() {
    return discardedVersions;
  }

  /// Whether the delete is complete with this slice.
  public boolean isLast() {
    return isLast;
  }
}
