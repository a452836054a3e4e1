package io.quorate.store.etcd.alarm;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.proto.ProtoWriter;
import java.util.Comparator;
import java.util.List;

/// An alarm that one node raises for the whole cluster. It stays active, also over restarts, until
/// an operator disarms it (etcd-M5).
///
/// @param node the id of the node with the problem; clients may use any number
/// @param type [#NO_SPACE], [#CORRUPT], or any other number that a client used
public record Alarm(long node, long type) implements Comparable<Alarm> {
  /// The type of the alarm that says that the storage of a node has reached its quota.
  public static final long NO_SPACE = 1;

  /// The type of the alarm that says that replicas contain different data.
  public static final long CORRUPT = 2;

  private static final Comparator<Alarm> ORDER =
      Comparator.comparingLong(Alarm::type).thenComparing(Alarm::node, Long::compareUnsigned);

  public static final Codec<List<Alarm>> LIST_CODEC =
      Codec.<Alarm>of(
              (alarm, out) -> {
                out.u64(alarm.type);
                out.u64(alarm.node);
              },
              in -> {
                long type = in.u64();
                return new Alarm(in.u64(), type);
              })
          .list(16);

  /// Whether this alarm has one of the types that nodes raise, rather than a number that a client
  /// has chosen.
  public boolean isKnown() {
    return type == NO_SPACE || type == CORRUPT;
  }

  /// Returns the name of this alarm's type in etcd's API.
  public String name() {
    return type == NO_SPACE ? "NOSPACE" : type == CORRUPT ? "CORRUPT" : "UNKNOWN";
  }

  /// The body of an `AlarmResponse`, without its header.
  public static Bytes response(List<Alarm> alarms) {
    long size = 0;
    for (var alarm : alarms) {
      size += ProtoWriter.sizeOfMessage(size(alarm));
    }
    var out = new ProtoWriter((int) size);
    for (var alarm : alarms) {
      out.begin(2, size(alarm));
      out.number(1, alarm.node());
      out.number(2, alarm.type());
    }
    return out.done();
  }

  private static int size(Alarm alarm) {
    return ProtoWriter.sizeOfNumber(alarm.node()) + ProtoWriter.sizeOfNumber(alarm.type());
  }

  @Override
  public int compareTo(Alarm other) {
    return ORDER.compare(this, other);
  }
}
