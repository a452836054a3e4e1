package io.quorate.services.zookeeper;

import io.quorate.node.GroupTasks;
import io.quorate.services.groups.TreeCounts;
import io.quorate.store.KeyView;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.zookeeper.TreeChange;
import io.quorate.store.zookeeper.ZnodeCount;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts the znodes of a tree once, and then follows their creates and deletes.
final class ZnodeCounter {
  private final KeyView store;
  private final TreeCounts counts;
  private boolean isCounted;

  /// While a worker counts: how each revision has changed the number. Otherwise null.
  private @Nullable TreeMap<Long, Long> meanwhile;

  ZnodeCounter(KeyView store, TreeCounts counts) {
    this.store = store;
    this.counts = counts;
  }

  void addTo(GroupTasks tasks) {
    tasks.whenever(() -> !isCounted && store.kind() == GroupKind.TREE, this::count);
  }

  void countAgain() {
    isCounted = false;
    meanwhile = null;
  }

  private void count(GroupTasks.Done done) {
    meanwhile = new TreeMap<>();
    store
        .reads()
        .query(
            new ZnodeCount(),
            () -> false,
            result -> {
              if (result != null && meanwhile != null) {
                var later = meanwhile.tailMap(result.revision(), false).values();
                counts.setZnodes(result.znodes() + later.stream().mapToLong(Long::longValue).sum());
                isCounted = true;
              }
              meanwhile = null;
              done.after(isCounted ? 0 : GroupTasks.RETRY_NANOS);
            });
  }

  void onEvent(TreeChange.Event event) {
    long change =
        switch (event.type()) {
          case CREATED -> 1;
          case DELETED -> -1;
          case DATA_CHANGED, CHILDREN_CHANGED -> 0;
        };
    if (isCounted) {
      counts.setZnodes(counts.znodes() + change);
    } else if (meanwhile != null && change != 0) {
      meanwhile.merge(event.zxid(), change, Long::sum);
    }
  }
}
