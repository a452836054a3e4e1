package io.quorate.services.space;

import io.quorate.api.errors.Failure;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.KeyView;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.etcd.compaction.CompactionCommands;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayDeque;

/// Compacts old revisions automatically (etcd-F13). Every node tracks the revisions over time, but
/// only the leader compacts. So a new leader continues at once.
public final class AutoCompactor {
  private static final long MINUTE = 60_000_000_000L;
  private static final long HOUR = 60 * MINUTE;
  private static final long MIN_TICK = 1_000_000;

  /// The number of periodic checks between two compactions, with a retention by time. A failed
  /// compaction is retried at the next check.
  private static final int TICKS = 10;

  private final GroupTasks.Timer nextCheck;
  private final Group<Outcome> group;
  private final KeyView store;
  private Retention retention = Retention.EVERYTHING;
  private long tick;

  /// The store's revision at each of the recent periodic checks, oldest first. The oldest entry is
  /// as old as the retention time.
  private final ArrayDeque<Long> revisions = new ArrayDeque<>();

  private long ticks;
  private long compactedAt = -TICKS;
  private boolean underWay;

  /// Creates a compactor that keeps all history until [#retain] is called.
  public AutoCompactor(GroupTasks tasks, Group<Outcome> group, KeyView store) {
    this.nextCheck = tasks.timer(this::check);
    this.group = group;
    this.store = store;
  }

  /// Sets the retention. A new retention by time is measured from this call on.
  public void retain(Retention next) {
    if (next.equals(retention)) {
      return;
    }
    retention = next;
    nextCheck.cancel();
    revisions.clear();
    tick =
        switch (next) {
          case Retention.Time(long nanos) -> Math.max(Math.min(nanos, HOUR) / TICKS, MIN_TICK);
          case Retention.Revisions _ -> 5 * MINUTE;
          case Retention.Everything _, Retention.OfNode _, Retention.Fitting _ -> 0;
        };
    if (tick > 0) {
      noteRevision();
      nextCheck.planIn(tick);
    }
  }

  private void noteRevision() {
    if (retention instanceof Retention.Time) {
      revisions.addLast(store.revision());
    }
  }

  /// Returns the latest revision that may be compacted at this periodic check. With a retention by
  /// time, the result is 0 until the retention time has passed once.
  private long takeCompactable() {
    return switch (retention) {
      case Retention.Time(long nanos) ->
          revisions.size() >= Math.ceilDiv(nanos, tick) ? revisions.removeFirst() : 0;
      case Retention.Revisions(long count) -> store.revisions().before(count);
      case Retention.Everything _, Retention.OfNode _, Retention.Fitting _ -> 0;
    };
  }

  private void check() {
    long revision = takeCompactable();
    ticks++;
    boolean isDue = retention instanceof Retention.Revisions || ticks - compactedAt >= TICKS;
    boolean isNews = revision > Math.max(store.compacted(), 0);
    if (isDue && isNews && !underWay && group.isLeader()) {
      compact(revision);
    }
    noteRevision();
    nextCheck.planIn(tick);
  }

  private void compact(long revision) {
    underWay = true;
    group.propose(
        CompactionCommands.ofNode(revision),
        Callback.of(
            outcome -> {
              underWay = false;
              if (outcome instanceof Outcome.Done || isFinal(outcome)) {
                compactedAt = ticks;
              }
            },
            _ -> underWay = false));
  }

  /// Whether a refused compaction needs no retry. The revision may be compacted already, the log of
  /// a machine is left to [MachineCompactor], and a group that follows an etcd compacts when etcd
  /// does.
  private static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Failed(var why)
        && (why == Failure.COMPACTED || why == Failure.LOG_OF_MACHINE || why == Failure.FOLLOWING);
  }
}
