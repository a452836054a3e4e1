package io.quorate.client;

import io.quorate.api.AlarmMember;
import io.quorate.api.AlarmType;

/// An alarm of the cluster. Some requests are refused until an operator disarms it.
///
/// @param nodeId the node that raised it
/// @param type etcd's name for it: `NOSPACE` or `CORRUPT`. A type that a client has invented is a
///   number
public record Alarm(long nodeId, String type) {
  static Alarm of(AlarmMember alarm) {
    boolean isKnown = alarm.getAlarm() != AlarmType.UNRECOGNIZED;
    return new Alarm(
        alarm.getMemberID(),
        isKnown ? alarm.getAlarm().name() : String.valueOf(alarm.getAlarmValue()));
  }

  int typeNumber() {
    return type.matches("-?\\d+") ? Integer.parseInt(type) : AlarmType.valueOf(type).getNumber();
  }
}
