package io.quorate.services.zookeeper;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.space.Quota;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.request.Request;

/// Disarms the alarm `NOSPACE` of a tree that has shrunk below three quarters of its quota, because
/// ZooKeeper's clients cannot.
///
/// Each node disarms its own alarm. The leader also disarms the alarms of nodes that are down or
/// have no replica any more.
final class SpaceAlarms {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final ServedGroup served;
  private final Quota quota;

  SpaceAlarms(ServedGroup services) {
    this.served = services;
    this.quota = services.quota();
  }

  void addTo(GroupTasks tasks) {
    tasks.every(
        INTERVAL_NANOS,
        () ->
            served.store().kind() == GroupKind.TREE && !served.store().alarms().raised().isEmpty(),
        this::check);
  }

  private void check() {
    long limit = quota.limitBytes();
    if (limit < 0 || served.store().disk().bytesInUse() < limit / 4 * 3) {
      served.store().alarms().raised().stream().filter(this::isToDisarm).forEach(this::disarm);
    }
  }

  private boolean isToDisarm(Alarm alarm) {
    var group = served.group();
    boolean isAbsent =
        !served.node().isReachable(alarm.node())
            || group.replica().era().members().stream()
                .noneMatch(each -> each.node() == alarm.node());
    return alarm.type() == Alarm.NO_SPACE
        && (alarm.node() == served.node().id() || (group.isLeader() && isAbsent));
  }

  private void disarm(Alarm alarm) {
    var request =
        new Request.ChangeAlarm(Request.ChangeAlarm.Action.DEACTIVATE, alarm.node(), alarm.type());
    served
        .group()
        .propose(
            Command.ofNode(Alarms.CHANGE, request.encode()).encode(),
            Callback.of(
                _ ->
                    served.log(
                        "the tree is below three quarters of its quota: the alarm NOSPACE is"
                            + " disarmed"),
                _ -> {}));
  }
}
