package io.quorate.services.space;

import io.quorate.node.GroupTasks;
import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.alarm.Alarm;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Request;
import java.util.function.LongSupplier;

/// Disarms the alarm `NOSPACE` of a group that has room again. An alarm that a client has raised
/// stays, because that client wants to stop the writes. After a restart, the origin of an alarm is
/// unknown. It then counts as a node's only if the group is seen to be full.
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
    tasks.whenever(
        () -> !stored.store().alarms().hasSpace(),
        done -> {
          if (!hasRoom()) {
            stored.store().alarms().attributeToNodes();
          }
          done.after(INTERVAL_NANOS);
        });
    tasks.every(INTERVAL_NANOS, () -> !stored.store().alarms().hasSpace(), this::check);
  }

  private boolean hasRoom() {
    return Quota.hasRoom(stored.store().disk().bytesInUse(), limitBytes.getAsLong());
  }

  private void check() {
    if (isOn && hasRoom()) {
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
        && stored.store().alarms().originOf(alarm) == Alarms.Origin.NODE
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
