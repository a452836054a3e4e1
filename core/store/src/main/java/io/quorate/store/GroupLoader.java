package io.quorate.store;

import io.quorate.store.etcd.command.LoadPart;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.MachineHead;
import io.quorate.store.storage.mvcc.Meta;

/// Fills the store of a restored group with [LoadPart]s. Each part takes effect once, and none
/// after the last.
final class GroupLoader {
  private final Memtables memtables;
  private final Keys keys;
  private final Leases leases;
  private Meta.LoadProgress progress;

  /// @param keys the newest state
  GroupLoader(EngineView stored, Memtables memtables, Keys keys, Leases leases) {
    this.memtables = memtables;
    this.keys = keys;
    this.leases = leases;
    this.progress = Meta.loadProgress(stored);
  }

  Meta.LoadProgress progress() {
    return progress;
  }

  /// Whether a part is a repetition.
  boolean has(LoadPart part) {
    return progress.isComplete() || part.index() < progress.parts();
  }

  /// Whether a part continues the history of a store with this newest revision.
  boolean isNext(LoadPart part, long newest) {
    long mod = newest;
    int sub = progress.lastSub();
    for (var change : part.changes()) {
      var version = change.version();
      if (version.mod() < mod || (version.mod() == mod && version.sub() <= sub)) {
        return false;
      }
      mod = version.mod();
      sub = version.sub();
    }
    var end = part.end();
    return part.index() == progress.parts() && (end == null || end.revisions().newest() >= mod);
  }

  /// @param part has passed [#isNext]
  /// @return the revisions afterwards
  Meta.Revisions load(LoadPart part, Meta.Revisions before) {
    var memtable = memtables.active();
    for (var lease : part.leases()) {
      leases.load(lease.id(), lease.ttlSeconds(), memtable);
    }
    long newest = before.newest();
    int lastSub = progress.lastSub();
    for (var change : part.changes()) {
      var version = change.version();
      var keyValue = KeyValues.encode(change.key(), version, change.value());
      memtable.add(
          version.ofSize(keyValue.length()), keyValue, keys.live(change.key(), Keys.NEWEST));
      newest = version.mod();
      lastSub = version.sub();
    }
    var end = part.end();
    progress = new Meta.LoadProgress(part.index() + 1, lastSub, end != null);
    memtable.putLoadProgress(progress);
    return end == null ? new Meta.Revisions(newest, before.compacted()) : revisionsAt(end);
  }

  private Meta.Revisions revisionsAt(LoadPart.End end) {
    long newest = end.revisions().newest();
    return end.markCompacted() && keys.live(MachineHead.KEY, Keys.NEWEST) == null
        ? new Meta.Revisions(newest, newest)
        : end.revisions();
  }
}
