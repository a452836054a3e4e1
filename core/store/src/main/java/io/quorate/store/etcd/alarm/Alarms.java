package io.quorate.store.etcd.alarm;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Codec;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.QuotaCost;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.ChangeAlarm;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The active alarms and the requests that they reject. All replicas agree on them, because alarms
/// are raised and disarmed through the log (etcd-24, 25, 201).
public final class Alarms implements Subject.Digested {
  public static final Subject<Alarms> SUBJECT = new Subject<>(Alarms.class, Alarms::new);

  public static final CommandType CHANGE =
      SUBJECT.ofClients(8, "Alarm", ChangeAlarm::read).answers(Alarms::change);

  /// The stored records of the alarms. A record's key contains the whole alarm, so its value is
  /// empty.
  private static final RecordType<Boolean> RECORDS =
      RecordType.of(MetaKey.ALARM, Codec.of((_, _) -> {}, _ -> true));

  /// Who has raised an alarm.
  public enum Origin {
    CLIENT,
    NODE,
    /// The alarm was raised before this replica opened its store.
    UNKNOWN
  }

  /// Checks whether a node belongs to the cluster.
  public interface Nodes {
    boolean contains(long node);
  }

  private final ApplyContext context;
  private final TreeSet<Alarm> raised;

  /// The origins of the active alarms. They are not stored, so no command may use them.
  private final TreeMap<Alarm, Origin> origins = new TreeMap<>();

  private Alarms(ApplyContext context) {
    this.context = context;
    this.raised = new TreeSet<>(stored(context.stored()));
  }

  public static List<Alarm> stored(EngineView view) {
    var alarms = new ArrayList<Alarm>();
    RECORDS.forEach(
        view,
        (key, _) -> alarms.add(new Alarm(MetaKey.numberIn(key, 1), MetaKey.numberIn(key, 0))));
    return alarms;
  }

  public static void put(Memtable memtable, Alarm alarm, boolean isRaised) {
    RECORDS.put(
        memtable, MetaKey.ALARM.with(alarm.type(), alarm.node()), isRaised ? true : null, 0);
  }

  /// Returns the active alarms, ordered by type and node.
  public List<Alarm> raised() {
    return List.copyOf(raised);
  }

  public Origin originOf(Alarm alarm) {
    return origins.getOrDefault(alarm, Origin.UNKNOWN);
  }

  /// Lets the active alarms `NOSPACE` of unknown origin count as raised by a node.
  public void attributeToNodes() {
    raised.stream()
        .filter(alarm -> alarm.type() == Alarm.NO_SPACE)
        .forEach(alarm -> origins.putIfAbsent(alarm, Origin.NODE));
  }

  private boolean isRaised(long type) {
    return raised.stream().anyMatch(alarm -> alarm.type() == type);
  }

  public boolean hasSpace() {
    return !isRaised(Alarm.NO_SPACE);
  }

  /// Whether a `CORRUPT` alarm is active, so that all writes are rejected.
  public boolean isCorrupt() {
    return isRaised(Alarm.CORRUPT);
  }

  /// Whether a `CORRUPT` alarm says that the data of the given node differ from those of the
  /// majority.
  public boolean isCorrupt(long node) {
    return !raised.isEmpty() && raised.contains(new Alarm(node, Alarm.CORRUPT));
  }

  /// The failure with which these alarms reject a request; null if they allow it. Changing alarms
  /// is always allowed.
  public @Nullable Failure refusal(Request request) {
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
  private Outcome change(ChangeAlarm change) {
    boolean ofNode = context.get(Nodes.class).contains(change.node());
    var alarm = new Alarm(change.node(), change.type());
    boolean held = raised.contains(alarm);
    boolean raises = change.action() == ChangeAlarm.Action.ACTIVATE && change.type() != 0;
    boolean isReported = raises || (held && change.action() == ChangeAlarm.Action.DEACTIVATE);
    if (raises && !held) {
      if (raised.size() >= WriteLimits.MAX_ALARMS && !(ofNode && alarm.isKnown())) {
        return new Outcome.Failed(Failure.TOO_MANY_ALARMS);
      }
      raised.add(alarm);
      origins.put(alarm, Origin.NODE);
      put(context.memtable(), alarm, true);
    } else if (isReported && !raises) {
      raised.remove(alarm);
      origins.remove(alarm);
      put(context.memtable(), alarm, false);
    }
    if (raises && !context.command().authority().isOfNode()) {
      origins.put(alarm, Origin.CLIENT);
    }
    return new Outcome.Done(
        context.revision(), Alarm.response(isReported ? List.of(alarm) : List.of()));
  }

  @Override
  public void write(WireWriter out) {
    Alarm.LIST_CODEC.write(raised(), out);
  }
}
