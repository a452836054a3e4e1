package io.quorate.store.storage.memtable;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.PendingDeletes;
import java.util.ArrayList;
import java.util.Collection;

/// Completes the batch of a memtable's flush while deletes are pending.
///
/// If a pending delete hides a key, a put creates the key anew, without an earlier version. But the
/// engine may still have the earlier version as the live one. This class moves that version to the
/// history, where the pending delete finds it. The entry that attaches the version to a lease stays
/// until the delete is written.
final class HiddenVersions {
  private HiddenVersions() {}

  /// Adds a memtable's pending deletes to the batch that flushes it. If one of its puts replaces a
  /// version that a pending delete hides, the batch also moves that version to the key's history.
  ///
  /// @param engine the state before the batch
  /// @return the last change of each key, with the version that it replaces in the engine
  static Collection<Change> replace(Memtable memtable, EngineView engine, Batch batch) {
    var before = PendingDeletes.of(engine);
    var pending = before.plus(memtable.pendingDeletes()).withReused(memtable.reusedLeases());
    if (pending.isEmpty()) {
      return memtable.newest().values();
    }
    pending.store(before, batch);
    var stored = new EngineKeys(engine);
    var changes = new ArrayList<Change>(memtable.newest().size());
    for (var change : memtable.newest().values()) {
      var key = change.key();
      boolean mayReplace =
          change.versionBefore(0) == null
              && pending.mayHide(KeyRange.of(key, Bytes.EMPTY), Keys.NEWEST);
      var hidden = mayReplace ? stored.live(key, Keys.NEWEST) : null;
      if (hidden == null) {
        changes.add(change);
      } else {
        Memtable.supersede(Layout.escaped(key), hidden, batch);
        changes.add(new Change(key, change.version(), change.keyValue(), null, hidden));
      }
    }
    return changes;
  }
}
