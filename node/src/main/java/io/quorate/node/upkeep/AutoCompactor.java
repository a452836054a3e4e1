package io.quorate.node.upkeep;

import io.quorate.node.CallFailure;
import io.quorate.node.Callback;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.store.KvStore;
import io.quorate.store.command.Command;
import io.quorate.store.request.Failure;
import io.quorate.store.request.Outcome;
import io.quorate.store.request.Request;
import java.util.ArrayDeque;

/// Compacts old revisions automatically (etcd-F13). Every node tracks the revisions over time, but
/// only the leader compacts. So a new leader continues at once.
public final class AutoCompactor {
  /// What is retained.
  public sealed interface Retention {
    /// Revisions written within this time.
    record Time(long nanos) implements Retention {}

    /// The latest revisions, by number.
    record Revisions(long count) implements Retention {}
  }

  private static final long MINUTE = 60_000_000_000L;
  private static final long HOUR = 60 * MINUTE;
  private static final long MIN_TICK = 1_000_000;

  /// Checks between two compactions. A failed compaction is retried at the next check.
  private static final int TICKS = 10;

  private final Scheduler node;
  private final Group<Outcome> group;
  private final KvStore store;
  private final Retention retention;
  private final long tick;

  /// The store's revision at each of the last ticks. The oldest one is as old as the retention
  /// time.
  private final ArrayDeque<Long> revisions = new ArrayDeque<>();

  private long ticks;
  private long compactedAt = -TICKS;
  private boolean underWay;

  public AutoCompactor(Scheduler node, Group<Outcome> group, KvStore store, Retention retention) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.retention = retention;
    this.tick =
        switch (retention) {
          case Retention.Time(long nanos) -> Math.max(Math.min(nanos, HOUR) / TICKS, MIN_TICK);
          case Retention.Revisions _ -> 5 * MINUTE;
        };
    sleep();
  }

  private void sleep() {
    if (retention instanceof Retention.Time(long nanos)) {
      revisions.addLast(store.revision());
      if (revisions.size() >= Math.ceilDiv(nanos, tick)) {
        node.after(group, tick, () -> check(revisions.removeFirst()));
        return;
      }
    }
    node.after(group, tick, () -> check(latestCompactable()));
  }

  /// The latest revision that may be compacted. With a retention by time, this is 0 until that time
  /// has passed once.
  private long latestCompactable() {
    return retention instanceof Retention.Revisions(long count) ? store.revision() - count : 0;
  }

  private void check(long revision) {
    ticks++;
    boolean isDue = retention instanceof Retention.Revisions || ticks - compactedAt >= TICKS;
    boolean isNews = revision > Math.max(store.compacted(), 0);
    if (isDue && isNews && !underWay && group.isLeader()) {
      compact(revision);
    }
    sleep();
  }

  private void compact(long revision) {
    underWay = true;
    var request = new Request.Compact(revision, false).encode();
    group.propose(
        Command.ofNode(Command.Type.COMPACT, request).encode(),
        new Callback<>() {
          @Override
          public void onResult(Outcome outcome) {
            underWay = false;
            if (outcome instanceof Outcome.Done || isCompacted(outcome)) {
              compactedAt = ticks;
            }
          }

          @Override
          public void onFailure(CallFailure why) {
            underWay = false;
          }
        });
  }

  private static boolean isCompacted(Outcome outcome) {
    return outcome instanceof Outcome.Failed(var why) && why == Failure.COMPACTED;
  }
}
