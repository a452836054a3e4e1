package io.quorate.cli.admin.move;

import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Stops the writes of etcd with the alarm `CORRUPT`, which also stops the expiry of leases, and
/// survives restarts.
///
/// Each attempt raises the alarm for a member id of its own. So it cannot be taken for a real one,
/// and an attempt that ends late cannot lift the pause of the next one.
record Pause(Etcd etcd, long id) {
  /// The first half of each id: "quor" in ASCII.
  private static final long MARK = 0x71756f72L;

  /// The state of etcd during a pause.
  ///
  /// @param leases the TTL of each lease, by its id
  record Frozen(long revision, Map<Long, Long> leases) {}

  /// @param token that of the move in the phase `PAUSED`
  static Pause of(Etcd etcd, long token) {
    return new Pause(etcd, MARK << Integer.SIZE | Integer.toUnsignedLong((int) token));
  }

  static boolean isPause(AlarmMember alarm) {
    return alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() >>> Integer.SIZE == MARK;
  }

  /// The pauses of all attempts.
  static List<Pause> all(Etcd etcd) {
    return etcd.alarms().stream()
        .filter(Pause::isPause)
        .map(alarm -> new Pause(etcd, alarm.getMemberID()))
        .toList();
  }

  /// Reads the leases at the member that has applied the alarm, because no member waits for the
  /// others before it lists them.
  Frozen begin() {
    return etcd.members()
        .atOne(member -> {
          change(member, AlarmRequest.AlarmAction.ACTIVATE);
          return new Frozen(etcd.revisionAt(member), EtcdLeases.read(etcd, member, Map.of()));
        });
  }

  void end() {
    var _ = etcd.members().atOne(member -> change(member, AlarmRequest.AlarmAction.DEACTIVATE));
  }

  private List<AlarmMember> change(Connection member, AlarmRequest.AlarmAction action) {
    return etcd.alarm(
        member,
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(id)
            .setAlarm(AlarmType.CORRUPT)
            .build());
  }

  /// Says why etcd is no longer paused at a revision. In 3.4 and 3.5, a change of the alarm
  /// `NOSPACE` lets writes through again.
  static Optional<String> breach(Etcd etcd, long revision) {
    var alarms = etcd.alarms();
    if (alarms.isEmpty() || !alarms.stream().allMatch(Pause::isPause)) {
      return Optional.of(
          "the alarms of etcd have changed during the pause: see etcdctl alarm list");
    }
    return lateWrite(revision, etcd.revision());
  }

  static Optional<String> lateWrite(long revision, long seen) {
    return seen > revision
        ? Optional.of(
            "etcd has written the revision %s, although it was paused at %s"
                .formatted(seen, revision))
        : Optional.empty();
  }
}
