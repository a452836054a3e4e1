package io.quorate.store.etcd.keys;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.WriteLimits;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.GroupKind;
import io.quorate.store.etcd.command.MachineHead;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Validation;
import io.quorate.store.etcd.watch.WriteEvent;
import io.quorate.store.etcd.watch.WriteObserver;
import io.quorate.store.storage.Storage;
import io.quorate.store.storage.mvcc.Change;
import io.quorate.store.storage.mvcc.DeleteRules;
import io.quorate.store.storage.mvcc.PendingDelete;
import java.util.List;
import java.util.Set;

/// The puts, deletes and transactions of etcd's API. Each write of any subject gets its revision
/// here, and is reported to the watchers.
public final class KeyCommands {
  public static final Subject<KeyCommands> SUBJECT =
      new Subject<>(KeyCommands.class, KeyCommands::new);

  public static final CommandType PUT = declare(1, "Put", Request.Put::read);
  public static final CommandType DELETE_RANGE =
      declare(2, "DeleteRange", Request.DeleteRange::read);
  public static final CommandType TXN = declare(3, "Txn", Request.Txn::read);

  /// A put, a delete or a transaction of etcd's API.
  public record KeyWrite(Request.Op op) implements Action.Writing {
    @Override
    public void declareReads(Reads reads) {
      reads.op(op);
    }

    @Override
    public void declareLeases(Set<Long> leases) {
      Action.addLeases(op, leases);
    }

    @Override
    public Footprint footprint() {
      return Footprint.of(op);
    }
  }

  private final ApplyContext context;
  private final Storage storage;
  private final Alarms alarms;
  private final WriteCounts counts;
  private final KvWrites writes;

  private KeyCommands(ApplyContext context) {
    this.context = context;
    this.storage = context.storage();
    this.alarms = context.get(Alarms.class);
    this.counts = context.get(WriteCounts.class);
    this.writes =
        new KvWrites(
            context.keys(),
            storage.layers().memtables(),
            context.get(Leases.class)::contains,
            storage::revisions,
            () -> DeleteRules.of(storage.featureLevel(), DeleteRules.Slice.UNBOUNDED),
            write -> onWrite(write.revision(), write.changes(), List.of()));
    context.provide(KvWrites.class, writes);
  }

  private static CommandType declare(int number, String label, Subject.Decoder<Request.Op> op) {
    return SUBJECT
        .ofClients(number, label, bytes -> new KeyWrite(op.decode(bytes)))
        .withKeys(KeyWrite.class)
        .answers(KeyCommands::write);
  }

  private Outcome write(KeyWrite write) {
    var request = write.op;
    var failure = Validation.check(request);
    if (failure == null) {
      failure = alarms.refusal(request);
    }
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var lockedBy = context.get(ApplyContext.Locks.class).lockOn(request);
    if (lockedBy != null) {
      return new Outcome.Locked(lockedBy);
    }
    var prepared = context.prepared(ApplyContext.PreparedWrite.class);
    return prepared != null
        ? prepared.apply()
        : writes.apply(
            request, responseBudget(context.command().session() != 0), context.isResponseNeeded());
  }

  /// The budget for the response to the next command.
  public ResponseBudget responseBudget(boolean isInSession) {
    return isInSession
        ? new ResponseBudget(WriteLimits.MAX_SESSION_RESPONSE_BYTES, true)
        : new ResponseBudget(context.responseBytesLeft());
  }

  /// Completes a write whose changes are in the memtable: advances the revision, and notifies the
  /// observer.
  public void onWrite(long revision, List<Change> changes, List<PendingDelete> pending) {
    var before = storage.revisions();
    require(revision == before.newest() + 1, "revision %d follows %s", revision, before);
    storage.setRevisions(before.withNewest(revision));
    counts.add(changes, pending);
    storage.deletes().add(pending);
    if (mayChangeHead(changes, pending)) {
      context.onHeadWritten();
    }
    var observer = context.observers().find(WriteObserver.class);
    if (observer != null) {
      observer.onWrite(
          new WriteEvent(revision, changes, pending, context.memtable(), context.keys()));
    }
  }

  private boolean mayChangeHead(List<Change> changes, List<PendingDelete> pending) {
    for (var change : changes) {
      if (change.key().equals(MachineHead.KEY)) {
        return true;
      }
    }
    return !pending.isEmpty() && context.kind() == GroupKind.MACHINE_LOG;
  }
}
