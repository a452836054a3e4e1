package io.quorate.store;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.QuotaCost;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.ChangeAlarm;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.Alarm;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The active alarms and the requests that they reject. All replicas agree on them, because alarms
/// are raised and disarmed through the log (etcd-24, 25, 201).
final class Alarms {
  private final TreeSet<Alarm> raised;

  Alarms(List<Alarm> stored) {
    raised = new TreeSet<>(stored);
  }

  /// Ordered by type and node.
  List<Alarm> raised() {
    return List.copyOf(raised);
  }

  private boolean isRaised(long type) {
    return raised.stream().anyMatch(alarm -> alarm.type() == type);
  }

  boolean hasSpace() {
    return !isRaised(Alarm.NO_SPACE);
  }

  /// Whether all writes are rejected.
  boolean isCorrupt() {
    return isRaised(Alarm.CORRUPT);
  }

  /// The failure with which these alarms reject a request; null if they allow it. Changing alarms
  /// is always allowed.
  @Nullable Failure refusal(Request request) {
    if (raised.isEmpty()
        || request instanceof ChangeAlarm
        || (request instanceof Request.Txn txn && txn.isReadOnly())) {
      return null;
    } else if (isCorrupt()) {
      return Failure.CORRUPT;
    }
    return QuotaCost.cost(request) > 0 && !hasSpace() ? Failure.NO_SPACE : null;
  }

  /// Raises or disarms an alarm (etcd-M5). The response contains the alarm if it is now active or
  /// was until now.
  ///
  /// @param ofNode whether the alarm names a node of this cluster
  Outcome change(ChangeAlarm change, boolean ofNode, long revision, Memtable memtable) {
    var alarm = new Alarm(change.node(), change.type());
    boolean held = raised.contains(alarm);
    boolean raises = change.action() == ChangeAlarm.Action.ACTIVATE && change.type() != 0;
    boolean isReported = raises || (held && change.action() == ChangeAlarm.Action.DEACTIVATE);
    if (raises && !held) {
      if (raised.size() >= WriteLimits.MAX_ALARMS && !(ofNode && alarm.isKnown())) {
        return new Outcome.Failed(Failure.TOO_MANY_ALARMS);
      }
      raised.add(alarm);
      memtable.putAlarm(alarm, true);
    } else if (isReported && !raises) {
      raised.remove(alarm);
      memtable.putAlarm(alarm, false);
    }
    return new Outcome.Done(revision, Alarm.response(isReported ? List.of(alarm) : List.of()));
  }
}
