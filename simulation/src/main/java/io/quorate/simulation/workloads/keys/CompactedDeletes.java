package io.quorate.simulation.workloads.keys;

import io.quorate.base.Bytes;
import io.quorate.simulation.history.KvHistory;
import io.quorate.simulation.history.WatchHistory;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.World;
import io.quorate.store.CommandObserver;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.apply.CommandTable;
import java.util.Set;
import java.util.TreeSet;

/// Tells the checkers when a node has compacted one revision more than a client asked for, because
/// a disk lacked room. That revision may be an empty one, which no call has written.
final class CompactedDeletes {
  private final World world;
  private final KvHistory history;
  private final WatchHistory watched;
  private final Set<Long> revisions = new TreeSet<>();

  CompactedDeletes(World world, KvHistory history, WatchHistory watched) {
    this.world = world;
    this.history = history;
    this.watched = watched;
  }

  void follow(SimulatedCluster cluster, String group) {
    cluster.machines.forEachStore(
        cluster.numberOf(group), store -> store.observeCommands(new Observer(store)));
  }

  private final class Observer implements CommandObserver {
    private final KvStore store;
    private boolean isMeant;
    private long revisionBefore;

    Observer(KvStore store) {
      this.store = store;
    }

    @Override
    public void onCommandStart(Bytes command) {
      isMeant = CommandTable.typeOf(command).orElse(null) == CompactionCommands.COMPACT_DELETE;
      revisionBefore = store.revision();
    }

    @Override
    public void onCommandEnd(Outcome outcome) {
      if (isMeant && outcome instanceof Outcome.Done && revisions.add(store.compacted())) {
        world.coverage().record("delete compacted to make room");
        watched.onCompaction(store.compacted());
        int emptyRevisions = (int) (store.revision() - revisionBefore);
        history.mayBeWritten("", emptyRevisions, world.timeline().now());
      }
    }

    @Override
    public void onDelete() {}
  }
}
