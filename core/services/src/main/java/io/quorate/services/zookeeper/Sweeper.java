package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.zookeeper.DueZnodes;
import io.quorate.store.zookeeper.ZnodePaths;
import org.jspecify.annotations.Nullable;

/// The leader of a tree deletes the containers and the znodes with a TTL that are due. A sweep that
/// fails is repeated after the next interval.
final class Sweeper {
  private final ServedGroup served;

  Sweeper(ServedGroup served) {
    this.served = served;
  }

  void addTo(GroupTasks tasks, long intervalNanos) {
    tasks.whenever(
        this::isNeeded,
        done ->
            served
                .node()
                .after(served.group(), intervalNanos, () -> sweepFrom(ZnodePaths.ROOT, done)));
  }

  private boolean isNeeded() {
    return served.store().kind() == GroupKind.TREE && served.group().isLeader();
  }

  /// @param path null after the last page
  private void sweepFrom(@Nullable Bytes path, GroupTasks.Done done) {
    if (path == null || !isNeeded()) {
      done.after(0);
      return;
    }
    served
        .store()
        .reads()
        .query(
            new DueZnodes(path, served.node().wallMillis()),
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
