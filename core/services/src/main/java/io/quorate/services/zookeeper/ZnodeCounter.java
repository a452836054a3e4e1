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
  private record Change(long znodes, long ephemerals) {
    Change plus(Change other) {
      return new Change(znodes + other.znodes, ephemerals + other.ephemerals);
    }
  }

  private final KeyView store;
  private final TreeCounts counts;
  private boolean isCounted;

  /// How each revision has changed the numbers of znodes and ephemeral znodes while a worker counts
  /// them; null at other times.
  private @Nullable TreeMap<Long, Change> meanwhile;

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
                counts.setZnodes(result.znodes(), result.ephemerals());
                meanwhile.tailMap(result.revision(), false).values().forEach(this::add);
                isCounted = true;
              }
              meanwhile = null;
              done.after(isCounted ? 0 : GroupTasks.RETRY_NANOS);
            });
  }

  void onEvent(TreeChange.Event event) {
    long znodes =
        switch (event.type()) {
          case CREATED -> 1;
          case DELETED -> -1;
          case DATA_CHANGED, CHILDREN_CHANGED -> 0;
        };
    var change = new Change(znodes, event.isEphemeral() ? znodes : 0);
    if (isCounted) {
      add(change);
    } else if (meanwhile != null && znodes != 0) {
      meanwhile.merge(event.zxid(), change, Change::plus);
    }
  }

  private void add(Change change) {
    counts.setZnodes(counts.znodes() + change.znodes, counts.ephemerals() + change.ephemerals);
  }
}
