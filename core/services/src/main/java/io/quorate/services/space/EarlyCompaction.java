package io.quorate.services.space;

import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.compaction.CompactionCommands;
import java.util.ArrayList;
import java.util.List;

/// Compacts all history of a group at its quota, if no client reads that history.
final class EarlyCompaction {
  private static final long INTERVAL_NANOS = 5_000_000;

  /// The longest time that writes wait for the purge of the old versions.
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private final StoredGroup stored;
  private final List<Runnable> waiting = new ArrayList<>();

  EarlyCompaction(StoredGroup stored) {
    this.stored = stored;
  }

  /// Compacts the group up to its newest revision, and runs `then` when the history is purged or
  /// the attempt has failed.
  void run(Runnable then) {
    waiting.add(then);
    if (waiting.size() > 1) {
      return;
    }
    long until = stored.node().now() + PATIENCE_NANOS;
    var store = stored.store();
    if (store.compacted() >= store.revision()) {
      awaitPurge(until);
    } else {
      stored
          .group()
          .propose(
              CompactionCommands.ofNode(store.revision()),
              Callback.of(_ -> awaitPurge(until), _ -> finish()));
    }
  }

  private void awaitPurge(long until) {
    if (stored.store().disk().isPurging() && stored.node().now() < until) {
      stored.node().after(stored.group(), INTERVAL_NANOS, () -> awaitPurge(until));
    } else {
      finish();
    }
  }

  private void finish() {
    var due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(Runnable::run);
  }
}
