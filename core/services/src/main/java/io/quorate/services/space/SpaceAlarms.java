package io.quorate.services.space;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Request;
import java.util.function.LongSupplier;

/// Disarms the alarm `NOSPACE` of a group that has room again. An alarm that a client has raised
/// stays, because that client wants to stop the writes.
///
/// Each node disarms its own alarm, because the sizes of the replicas differ. The leader also
/// disarms the alarms of nodes that are down or have no replica any more.
final class SpaceAlarms {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final StoredGroup stored;
  private final LongSupplier limitBytes;
  private boolean isOn;

  /// Creates a task that is turned off.
  ///
  /// @param limitBytes supplies the group's quota; negative for none
  SpaceAlarms(StoredGroup stored, LongSupplier limitBytes) {
    this.stored = stored;
    this.limitBytes = limitBytes;
  }

  void turn(boolean on) {
    isOn = on;
  }

  boolean isOn() {
    return isOn;
  }

  void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, () -> !stored.store().alarms().hasSpace(), this::check);
  }

  private void check() {
    if (isOn && Quota.hasRoom(stored.store().disk().bytesInUse(), limitBytes.getAsLong())) {
      stored.store().alarms().raised().stream().filter(this::isToDisarm).forEach(this::disarm);
    }
  }

  private boolean isToDisarm(Alarm alarm) {
    var group = stored.group();
    boolean isAbsent =
        !stored.node().isReachable(alarm.node())
            || group.replica().era().members().stream()
                .noneMatch(each -> each.node() == alarm.node());
    return alarm.type() == Alarm.NO_SPACE
        && !stored.store().alarms().isOfClient(alarm)
        && (alarm.node() == stored.node().id() || (group.isLeader() && isAbsent));
  }

  private void disarm(Alarm alarm) {
    var request =
        new Request.ChangeAlarm(Request.ChangeAlarm.Action.DEACTIVATE, alarm.node(), alarm.type());
    stored
        .group()
        .propose(
            Command.ofNode(Alarms.CHANGE, request.encode()).encode(),
            Callback.of(
                _ -> stored.log("the group has room again: the alarm NOSPACE is disarmed"),
                _ -> {}));
  }
}
