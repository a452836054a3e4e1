package io.quorate.services.etcd;

import io.quorate.node.Callback;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.command.Alarm;
import io.quorate.store.command.Command;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Failure;
import io.quorate.store.request.QuotaCost;
import io.quorate.store.request.Request;
import java.util.ArrayList;
import java.util.List;

/// Keeps a node's storage below its quota. Above it, this node first raises the alarm `NOSPACE`, so
/// that all nodes refuse puts, and then refuses the put itself (etcd-23, M6).
///
/// The quota applies to the size of the storage on this node's disk, which differs between nodes.
/// So it is checked only before a request is proposed: entries in the log take effect on all nodes.
/// The storage may exceed the quota by the requests that are admitted between two measurements,
/// here and on other nodes.
public final class Quota {
  /// Limits for a measurement's age: bytes admitted here since then, and revisions of the store.
  private static final long MAX_UNMEASURED_BYTES = 1 << 20;

  private static final long MAX_UNMEASURED_REVISIONS = 1_000;

  private final ServedGroup served;
  private long limitBytes;
  private final List<Rpc.Reply> refused = new ArrayList<>();
  private boolean isRaisingAlarm;

  private long measuredBytes;
  private long measuredRevision;
  private long admittedBytes;

  /// @param bytes the quota; negative: none
  Quota(ServedGroup served, long bytes) {
    this.served = served;
    this.limitBytes = bytes;
    measure();
  }

  /// Negative: no quota.
  public long limitBytes() {
    return limitBytes;
  }

  /// A raised alarm stays until somebody disarms it.
  public void setLimit(long bytes) {
    limitBytes = bytes;
  }

  /// The size up to which a conversion of old data may let the storage grow. Writes keep a quarter
  /// of the quota.
  long bytesForConversion() {
    return limitBytes < 0 ? Long.MAX_VALUE : limitBytes / 4 * 3;
  }

  void measure() {
    measuredBytes = served.store().bytesOnDisk();
    measuredRevision = served.store().revision();
    admittedBytes = 0;
  }

  /// Whether there is space for a request. Otherwise the call fails after the alarm has been
  /// raised.
  public boolean admits(Request request, Rpc.Reply reply) {
    long cost = limitBytes < 0 ? 0 : QuotaCost.cost(request);
    if (cost == 0) {
      return true;
    }
    if (isStale() || measuredBytes + admittedBytes + cost >= limitBytes) {
      measure();
    }
    if (measuredBytes + cost >= limitBytes) {
      refuse(reply);
      return false;
    }
    admittedBytes += cost;
    return true;
  }

  private boolean isStale() {
    return admittedBytes >= MAX_UNMEASURED_BYTES
        || served.store().revision() - measuredRevision >= MAX_UNMEASURED_REVISIONS;
  }

  /// Raises the alarm first, so that a client that was refused finds it raised.
  private void refuse(Rpc.Reply reply) {
    if (served.store().alarms().contains(noSpaceAlarm())) {
      reply.fail(Failure.NO_SPACE);
      return;
    }
    refused.add(reply);
    if (!isRaisingAlarm) {
      isRaisingAlarm = true;
      raiseAlarm();
    }
  }

  private Alarm noSpaceAlarm() {
    return new Alarm(served.node().id(), Alarm.NO_SPACE);
  }

  private void raiseAlarm() {
    var option = GroupEntry.option(served.groupName());
    served.log(
        ("storage takes up %s bytes of a quota of %s: the alarm NOSPACE is raised, and writes are"
                + " refused; delete keys, then run quorate compact REVISION%s, quorate defrag%s and"
                + " quorate alarm disarm%s")
            .formatted(measuredBytes, limitBytes, option, option, option));
    var raise =
        new Request.ChangeAlarm(
            Request.ChangeAlarm.Action.ACTIVATE, served.node().id(), Alarm.NO_SPACE);
    served
        .group()
        .propose(
            Command.ofNode(Command.Type.ALARM, raise.encode()).encode(),
            Callback.of(_ -> answer(), _ -> answer()));
  }

  private void answer() {
    isRaisingAlarm = false;
    var waiting = List.copyOf(refused);
    refused.clear();
    waiting.forEach(reply -> reply.fail(Failure.NO_SPACE));
  }
}
