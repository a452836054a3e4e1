package io.quorate.move.calls;

import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AlarmType;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Stops the writes of etcd with the alarm `CORRUPT`, which also stops the expiry of leases, and
/// survives restarts.
///
/// Each attempt of a cut-over raises the alarm for a made-up member id of its own. So the alarm
/// cannot be mistaken for a real one, and an attempt that ends late cannot lift the pause of the
/// next one.
public record Pause(Etcd etcd, long id) {
  /// The upper half of the made-up member id of each pause: "quor" in ASCII.
  private static final long MARK = 0x71756f72L;

  /// The state of etcd during a pause.
  ///
  /// @param leases the TTL of each lease, by its id
  public record Frozen(long revision, Map<Long, Long> leases) {}

  /// Returns the pause that belongs to one attempt of a cut-over.
  ///
  /// @param token the token that the move has in the phase `PAUSED`
  public static Pause of(Etcd etcd, long token) {
    return new Pause(etcd, MARK << Integer.SIZE | Integer.toUnsignedLong((int) token));
  }

  public static boolean isPause(AlarmMember alarm) {
    return isPause(alarm.getAlarm(), alarm.getMemberID());
  }

  static boolean isPause(AlarmType type, long member) {
    return type == AlarmType.CORRUPT && member >>> Integer.SIZE == MARK;
  }

  /// Whether a member is paused, and has no other alarm. Other alarms matter because in etcd 3.4
  /// and 3.5, a change of the alarm `NOSPACE` lets writes through again.
  public static boolean holdsAt(StatusResponse member) {
    var alarms = Etcd.alarmsIn(member);
    return !alarms.isEmpty() && alarms.stream().allMatch(Pause::isPause);
  }

  /// Returns the pauses that are active in etcd, from any attempt of a cut-over.
  public static List<Pause> all(Etcd etcd) {
    return etcd.alarms().stream()
        .filter(Pause::isPause)
        .map(alarm -> new Pause(etcd, alarm.getMemberID()))
        .toList();
  }

  /// Pauses etcd's writes by raising the alarm, and returns the revision and the leases that etcd
  /// then has. The leases are read at the member that has applied the alarm, because a member lists
  /// its leases without catching up with the others.
  public Frozen begin() {
    return etcd.atCurrentMember(member -> {
      var _ = change(member, AlarmRequest.AlarmAction.ACTIVATE);
      return new Frozen(etcd.revisionAt(member), EtcdLeases.read(etcd, member, new TreeMap<>()));
    });
  }

  public void end() {
    var _ = etcd.atCurrentMember(member -> change(member, AlarmRequest.AlarmAction.DEACTIVATE));
  }

  /// Raises or clears the alarm of this pause.
  ///
  /// @param member a member that has just answered with the right cluster id
  private AlarmResponse change(MemberClient member, AlarmRequest.AlarmAction action) {
    return member.call(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(id)
            .setAlarm(AlarmType.CORRUPT)
            .build());
  }
}
