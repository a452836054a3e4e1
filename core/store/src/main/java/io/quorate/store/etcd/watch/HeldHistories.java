package io.quorate.store.etcd.watch;

import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Tracks the open [HeldHistory] objects of one engine. Each holds a snapshot, which has to be
/// closed before the engine.
public final class HeldHistories {
  private final SharedEngine engine;
  private final Worker reader;
  private final MemtableFlusher flusher;
  private final Set<HeldHistory> held = new LinkedHashSet<>();
  private boolean isStopped;

  public HeldHistories(SharedEngine engine, Worker reader, MemtableFlusher flusher) {
    this.engine = engine;
    this.reader = reader;
    this.flusher = flusher;
  }

  /// Returns a [HeldHistory] of everything applied so far. Must not be called after [#stop].
  ///
  /// @param revisions the store's current revisions
  public HeldHistory hold(Revisions revisions) {
    var history = new HeldHistory(this, revisions);
    held.add(history);
    flusher.takeSnapshot(history::onSnapshot);
    return history;
  }

  /// The number of histories that are not released.
  public int size() {
    return held.size();
  }

  /// Releases all held histories and ends the walks over them, because the store's state is about
  /// to be replaced or closed.
  public void stop() {
    isStopped = true;
    List.copyOf(held).forEach(HeldHistory::release);
  }

  public boolean isStopped() {
    return isStopped;
  }

  void forget(HeldHistory history) {
    held.remove(history);
  }

  SharedEngine engine() {
    return engine;
  }

  Worker reader() {
    return reader;
  }
}
