package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.zookeeper.DueZnodes;
import io.quorate.store.zookeeper.ZnodePaths;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Periodically deletes the container znodes and the znodes with a TTL that are due for deletion.
/// Only the leader of a tree does this. A sweep that fails is repeated after the next interval.
///
/// The node that takes a write sets its `mtime`, and its clock may be behind the leader's. So each
/// replica also notes by its own clock when the revisions of the last hour have arrived.
final class Sweeper {
  private static final long NOTE_MILLIS = 1_000;
  private static final long KEPT_MILLIS = 3_600_000;

  private final ServedGroup served;

  /// The times at which revisions have arrived, as [DueZnodes] takes them. There is at most one
  /// entry for each second.
  private final NavigableMap<Long, Long> arrivals = new TreeMap<>();

  private long seenRevision;

  Sweeper(ServedGroup served) {
    this.served = served;
    this.seenRevision = served.store().revision();
  }

  void addTo(GroupTasks tasks, long intervalNanos) {
    served.group().onProgress(this::noteArrival);
    tasks.whenever(
        this::isNeeded,
        done ->
            served
                .node()
                .after(served.group(), intervalNanos, () -> sweepFrom(ZnodePaths.ROOT, done)));
  }

  private void noteArrival() {
    var store = served.store();
    if (store.revision() > seenRevision && store.kind() == GroupKind.TREE) {
      long now = served.node().wallMillis();
      if (arrivals.isEmpty() || Math.abs(now - arrivals.lastEntry().getValue()) >= NOTE_MILLIS) {
        arrivals.put(seenRevision + 1, now);
        forgetOldArrivals(now);
      }
    }
    seenRevision = store.revision();
  }

  private void forgetOldArrivals(long now) {
    while (!arrivals.isEmpty() && Math.abs(now - arrivals.firstEntry().getValue()) > KEPT_MILLIS) {
      arrivals.pollFirstEntry();
    }
  }

  private boolean isNeeded() {
    return served.store().kind() == GroupKind.TREE && served.group().isLeader();
  }

  /// Deletes the due znodes page by page, beginning at a path.
  ///
  /// @param path where the next page begins; null after the last page
  private void sweepFrom(@Nullable Bytes path, GroupTasks.Done done) {
    if (path == null || !isNeeded()) {
      done.after(0);
      return;
    }
    long now = served.node().wallMillis();
    forgetOldArrivals(now);
    served
        .store()
        .reads()
        .query(
            new DueZnodes(path, now, new TreeMap<>(arrivals)),
            () -> false,
            page -> {
              if (page == null || page.sweep().znodes().isEmpty()) {
                sweepFrom(page == null ? null : page.next(), done);
              } else {
                served
                    .locks()
                    .propose(
                        page.sweep().command().encode(),
                        Callback.of(_ -> sweepFrom(page.next(), done), _ -> done.after(0)));
              }
            });
  }
}
