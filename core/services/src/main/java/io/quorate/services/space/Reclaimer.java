package io.quorate.services.space;

import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Returns the dead space of all groups of a node to the disk, one group at a time. It also keeps
/// their measured sizes recent, limits the old states that they hold, and continues their work that
/// has waited for space.
public final class Reclaimer {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /// The maximum number of groups that are measured in one interval.
  private static final int MEASURED_AT_ONCE = 32;

  /// The factor for the pause after a rewrite of a group's files: the task pauses this many times
  /// as long as the rewrite took, so that clients keep most of the disk's bandwidth.
  private static final int REST = 4;

  /// The divisor by which the tolerated dead space shrinks when the disk has no room left for
  /// replicas.
  private static final int CROWDED_PART = 16;

  private final Node<?> node;
  private final Supplier<Stream<Quota>> quotas;
  private final DeleteCompactor deletes = new DeleteCompactor();

  private int nextToMeasure;
  private int measuring;
  private long restsUntil = Long.MIN_VALUE;

  /// Creates the reclaimer of a node.
  ///
  /// @param quotas supplies the quota of each group on this node
  public Reclaimer(Node<?> node, Supplier<Stream<Quota>> quotas) {
    this.node = node;
    this.quotas = quotas;
  }

  /// Schedules the periodic run that reclaims dead space.
  ///
  /// @param tasks the tasks of the group `default`
  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> true, this::run);
  }

  private void run() {
    var running = quotas.get().filter(each -> !each.stored.group().isStopped()).toList();
    var open = running.stream().map(each -> each.stored).toList();
    for (var quota : running) {
      var each = quota.stored;
      var disk = each.store().disk();
      disk.retryWaitingWork();
      disk.held().limit(quota.limitBytes(), disk.slackBytes());
      quota.chargeDeletes();
      deletes.check(each);
    }
    // The journal's spare segment is given up only once the disk hangs or a purge is running. If it
    // were freed earlier, the program that has filled the disk would take that space too.
    if (node.diskStates().hangs()
        || open.stream().anyMatch(each -> each.store().disk().isPurging())) {
      node.giveUpSpareSegment();
    }
    if (measuring == 0) {
      measureSome(open);
    }
    if (node.now() >= restsUntil) {
      open.stream()
          .filter(each -> deadBytes(each) > 0)
          .max(Comparator.comparingLong(this::deadBytes))
          .ifPresent(this::reclaim);
    }
  }

  private void measureSome(List<StoredGroup> open) {
    for (int i = 0; i < Math.min(MEASURED_AT_ONCE, open.size()); i++) {
      nextToMeasure = (nextToMeasure + 1) % open.size();
      measuring++;
      open.get(nextToMeasure).store().disk().space().measure(() -> measuring--);
    }
  }

  /// The dead space that a rewrite of a group would free. It is 0 while a snapshot arrives, because
  /// the snapshot takes space beside the store that is not dead. It is also 0 while the purge waits
  /// for a delete, because a rewrite waits for the purge and would block this task.
  private long deadBytes(StoredGroup group) {
    var store = group.store();
    if (group.group().replica().isInstalling()
        || (store.disk().isPurging() && store.disk().waitingDelete().isPresent())) {
      return 0;
    } else if (node.diskStates().space().hasRoom()) {
      return store.disk().space().deadBytes(store.disk().slackBytes());
    }
    long slack = store.disk().slackBytes() / CROWDED_PART;
    return Math.max(store.disk().space().deadBytes(slack), store.disk().space().purgedBytes(slack));
  }

  private void reclaim(StoredGroup group) {
    long start = node.now();
    restsUntil = Long.MAX_VALUE;
    group.store().defragment(0, _ -> restsUntil = node.now() + REST * (node.now() - start));
  }
}
