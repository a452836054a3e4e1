package io.quorate.services.groups;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.storage.mvcc.RevisionFloor;

/// Gives a group of a restored cluster its [RevisionFloor]. Until then, its [Availability] holds
/// clients back.
final class FloorGate {
  private final ServedGroup served;

  FloorGate(ServedGroup served) {
    this.served = served;
  }

  boolean isAwaited() {
    return served.store().revisions().gap().isOpen();
  }

  void addTo(GroupTasks tasks) {
    tasks.whenever(
        () -> isAwaited() && served.group().isLeader(),
        done -> propose(() -> done.after(GroupTasks.RETRY_NANOS)));
  }

  /// Runs `then` when the group has its floor, but no later than a write would fail. It runs in the
  /// next turn of the node loop, because the result of the command that sets the floor arrives
  /// while the replica is applying an entry.
  void await(Runnable then) {
    propose(() -> served.node().after(0, then));
  }

  /// Proposes the command that sets the group's revision floor.
  ///
  /// @param then runs after a success and after a failure
  private void propose(Runnable then) {
    long highest = served.store().revision();
    long now = served.node().wallMillis();
    long floor = RevisionFloor.above(highest, now);
    served
        .group()
        .propose(
            Command.ofNumber(GroupLoader.CONTINUE_AT, floor).encode(),
            Callback.of(
                _ -> {
                  if (served.store().revision() == floor) {
                    RevisionFloor.warning(highest, now).ifPresent(served::log);
                  }
                  then.run();
                },
                _ -> then.run()));
  }
}
