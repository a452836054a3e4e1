package io.quorate.services.groups;

import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.compaction.CompactionCommands;
import java.util.ArrayList;
import java.util.List;

/// Compacts all history of a group at its quota, if no client reads that history.
final class EarlyCompaction {
  private static final long INTERVAL_NANOS = 5_000_000;

  /// The longest time that writes wait for the purge of the old versions.
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private final ServedGroup served;
  private final List<Runnable> waiting = new ArrayList<>();

  EarlyCompaction(ServedGroup served) {
    this.served = served;
  }

  /// Continues when the history is purged, or when the attempt has failed.
  void run(Runnable then) {
    waiting.add(then);
    if (waiting.size() > 1) {
      return;
    }
    long until = served.node().now() + PATIENCE_NANOS;
    var store = served.store();
    if (store.compacted() >= store.revision()) {
      awaitPurge(until);
    } else {
      served
          .group()
          .propose(
              CompactionCommands.ofNode(store.revision()),
              Callback.of(_ -> awaitPurge(until), _ -> finish()));
    }
  }

  private void awaitPurge(long until) {
    if (served.store().disk().isPurging() && served.node().now() < until) {
      served.node().after(served.group(), INTERVAL_NANOS, () -> awaitPurge(until));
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
