package io.quorate.store.etcd.commit;

import static io.quorate.base.InvariantException.require;
import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.alarm.Alarms;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.ApplyContext;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Deletion;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionCommands.Reserve;
import io.quorate.store.etcd.commit.TransactionRecord.Closed;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Holding;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.Reserved;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.lease.Leases;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.KeySet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The transactions across groups in which this group takes part now.
public final class Transactions implements ApplyContext.Locks, Subject.Digested {
  /// Estimated heap use of a transaction in addition to its writes, rounded up. It is a constant,
  /// so that all replicas compute the same size.
  private static final long OVERHEAD = 1_000;

  /// Estimated heap use of a locked key or range in addition to its bytes.
  private static final long LOCK_OVERHEAD = 300;

  private static final Bytes CHANGED = Bytes.of(new byte[] {1});

  private final ApplyContext context;

  /// The transactions that have locked keys here.
  private final TreeMap<TransactionId, Holding> holding = new TreeMap<>();

  private final TreeMap<TransactionId, Committed> decisions = new TreeMap<>();
  private final KeyLocks locks = new KeyLocks();
  private final List<ReadGuard> reads = new ArrayList<>();
  private long heldBytes;
  private long heapBytes;
  private @Nullable Closed closed;

  Transactions(ApplyContext context) {
    this.context = context;
    context.provide(ApplyContext.Locks.class, this);
    TransactionRecord.RECORDS.forEach(
        context.stored(),
        (_, record) -> {
          switch (record) {
            case Holding held -> hold(held);
            case Committed decision -> decisions.put(decision.id(), decision);
            case Closed found -> closed = found;
            case TransactionRecord.Refused _, TransactionRecord.Floor _ -> {}
          }
        });
  }

  /// The size of a transaction, as it counts towards the limit that is checked when a command is
  /// applied. It leaves out most of the memory of the locks. The formula must not change, because
  /// replicas of all versions must apply commands identically.
  private static long sizeOf(Holding held) {
    return switch (held) {
      case Prepared prepared -> OVERHEAD + prepared.part().encodedWrites().length();
      case Reserved reserved ->
          OVERHEAD + reserved.ranges().stream().mapToLong(keys -> 2L * keys.from().length()).sum();
    };
  }

  /// The size of a transaction for the limit that nodes check before they propose a command.
  private static long heapSizeOf(Holding held) {
    return switch (held) {
      case Prepared(_, _, _, _, var part, _, _) ->
          sizeOf(held)
              + LOCK_OVERHEAD * part.writes().success().size()
              + heapSizeOf(SeenRange.keysOf(part.reads()));
      case Reserved reserved -> OVERHEAD + heapSizeOf(reserved.ranges());
    };
  }

  private static long heapSizeOf(List<KeyRange> ranges) {
    return ranges.stream()
        .mapToLong(keys ->
            LOCK_OVERHEAD + keys.from().length() + (keys.to() == null ? 0 : keys.to().length()))
        .sum();
  }

  private void hold(Holding now) {
    holding.put(now.id(), now);
    heldBytes += sizeOf(now);
    heapBytes += heapSizeOf(now);
    locks.add(now);
  }

  private void release(Holding held) {
    holding.remove(held.id());
    heldBytes -= sizeOf(held);
    heapBytes -= heapSizeOf(held);
    require(
        heldBytes >= 0 && heapBytes >= 0,
        "transactions hold %d and %d bytes",
        heldBytes,
        heapBytes);
    locks.remove(held);
  }

  // The methods below query the locks and decisions of transactions.

  /// Whether this group has no locks of transactions, and no decisions that other groups still
  /// need.
  public boolean isIdle() {
    return holding.isEmpty() && decisions.isEmpty();
  }

  /// The memory of the prepared and reserved transactions.
  public long heapBytes() {
    return heapBytes;
  }

  /// Whether the locks take up so much memory that no further transaction should begin.
  public boolean isFull() {
    return heapBytes >= WriteLimits.MAX_PREPARED_BYTES;
  }

  /// The transactions that have locked keys here.
  public Collection<Holding> holding() {
    return Collections.unmodifiableCollection(holding.values());
  }

  /// What a transaction has locked here; null if it has locked nothing.
  public @Nullable Holding holding(TransactionId id) {
    return holding.get(id);
  }

  /// The prepare on which this group has voted yes in an attempt; null if it holds none.
  public @Nullable Prepared prepared(Attempt attempt) {
    return holding.get(attempt.id()) instanceof Prepared held
            && held.ballot() != null
            && held.attempt().equals(attempt)
        ? held
        : null;
  }

  /// The record of a transaction's commit; null if this group keeps none.
  public @Nullable Committed decision(TransactionId id) {
    return decisions.get(id);
  }

  /// The decisions that participants may still need.
  public Collection<Committed> decisions() {
    return Collections.unmodifiableCollection(decisions.values());
  }

  /// Returns the log position of the prepare in the participant `group` that this group, as
  /// coordinator, has decided to commit. Returns 0 if there is no such decision, and the
  /// participant then has to drop every prepare of the transaction. The result is valid only once
  /// the transaction is decided.
  public long decidedPosition(TransactionId id, int group) {
    var decision = decisions.get(id);
    return decision == null ? 0 : decision.positionIn(group);
  }

  /// Whether a prepared transaction will write a key if it is committed.
  public boolean hasPreparedWrites() {
    return locks.againstRead(KeyRange.ALL, null) != null;
  }

  /// Returns a guard for a read of the newest state of the given keys. The guard detects whether a
  /// transaction has locked any of them.
  public ReadGuard guard(List<KeyRange> keys) {
    TransactionId by = null;
    for (int i = 0; by == null && !holding.isEmpty() && i < keys.size(); i++) {
      by = locks.againstRead(keys.get(i), null);
    }
    return new ReadGuard(keys, by, reads);
  }

  /// The transaction that has locked a key of a request; null if there is none.
  @Override
  public @Nullable TransactionId lockOn(Request.Op request) {
    return holding.isEmpty() ? null : locks.against(request, null);
  }

  /// Another transaction that has locked a key of a transaction's part; null if there is none.
  public @Nullable TransactionId lockOn(TransactionId id, TransactionPart part) {
    return holding.isEmpty() ? null : locks.against(part, id);
  }

  @Override
  public @Nullable TransactionId lockOnNumber(long session, long number) {
    return locks.onNumber(session, number);
  }

  /// A key of a transaction's part that another transaction has locked; null if there is none.
  public @Nullable Bytes lockedKeyOf(TransactionId id, Footprint keys) {
    return holding.isEmpty() ? null : locks.lockedKey(keys, id);
  }

  /// The transaction whose lock prevents a lease from ending; null if there is none.
  @Override
  public @Nullable TransactionId lockOnLease(long id) {
    return locks.onLease(id);
  }

  // The methods below apply commands.

  /// Prepares a transaction in a two-phase commit. The response is the position of the prepare (8
  /// bytes). A transaction that is prepared already keeps its position.
  Outcome prepare(Prepare asked) {
    if (isLate(asked.id()) || hasVotedYes(asked.id())) {
      return new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    }
    return holding.get(asked.id()) instanceof Prepared already
        ? position(already)
        : lock(asked.id(), asked.acknowledged(), asked.part(), null);
  }

  /// Whether this group holds a prepare of the transaction on which it has voted yes.
  public boolean hasVotedYes(TransactionId id) {
    return holding.get(id) instanceof Prepared held && held.ballot() != null;
  }

  /// Checks the part of a transaction that is not prepared, locks its keys and stores its writes.
  ///
  /// @param ballot null in a two-phase commit
  Outcome lock(TransactionId id, long acknowledged, TransactionPart part, @Nullable Ballot ballot) {
    var refused = refusal(part);
    if (refused != null) {
      return new Outcome.Failed(refused);
    } else if (heldBytes >= WriteLimits.MAX_PREPARED_BYTES) {
      return new Outcome.Failed(Failure.TOO_MANY_TRANSACTIONS);
    }
    var by = lockOn(id, part);
    if (by != null) {
      return new Outcome.Locked(by);
    }
    var checked = check(part);
    var leases = new TreeSet<>(checked.leases());
    var failure = failureOf(checked);
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    Action.addLeases(part.writes(), leases);
    leases.remove(0L);
    var now =
        new Prepared(
            id,
            context.position(),
            acknowledged,
            List.copyOf(leases),
            checked.plainPart(),
            ballot,
            ballot == null ? 0 : context.revision() + (checked.changesKeys() ? 1 : 0));
    end(id);
    hold(now);
    TransactionRecord.put(context.memtable(), now);
    var written =
        new KeySet(
            KeyLocks.writtenKeys(now.part()).stream()
                .map(key -> KeyRange.of(key, Bytes.EMPTY))
                .toList());
    for (var read : reads) {
      if (read.keys.stream().anyMatch(written::overlaps)) {
        read.onLock(now.id(), context.revision());
      }
    }
    return position(now);
  }

  /// Whether a request for locks arrives after this group has committed the transaction. Such a
  /// request must be refused, because a transaction has only one stored record and the locks would
  /// overwrite the decision. Earlier versions grant the locks in this case, so the check depends on
  /// the feature level, to keep all replicas identical.
  private boolean isLate(TransactionId id) {
    return context.hasLevel(FeatureLevel.CHANGES) && decisions.containsKey(id);
  }

  private Outcome position(Prepared held) {
    return Outcome.Done.ofPosition(context.revision(), held.position());
  }

  private @Nullable Failure refusal(TransactionPart part) {
    if (closed != null) {
      return whyClosed();
    }
    var invalid =
        part.isPlain() || context.hasLevel(FeatureLevel.READ_VERSIONS)
            ? part.check(Integer.MAX_VALUE)
            : Failure.UNSUPPORTED_IN_TRANSACTION;
    return invalid != null || part.isReadOnly()
        ? invalid
        : context.get(Alarms.class).refusal(part.writes());
  }

  private PartCheck check(TransactionPart part) {
    var prepared = context.prepared(PartCheck.class);
    return prepared == null
        ? new PartCheck(part, context.keys(), context.storage().revisions())
        : prepared;
  }

  /// Why this group's part of a transaction cannot be committed now; null if it can.
  private @Nullable Failure failureOf(PartCheck checked) {
    if (checked.failure() != null) {
      return checked.failure();
    }
    for (var op : checked.plainPart().writes().success()) {
      if (op instanceof Request.Put put
          && put.lease() != 0
          && !context.get(Leases.class).contains(put.lease())) {
        return Failure.LEASE_NOT_FOUND;
      }
    }
    return null;
  }

  /// Locks keys against writes. The transaction can then read them and commit without a conflict.
  ///
  /// The lock blocks later transactions immediately, so they cannot delay a reservation. If earlier
  /// transactions still hold locks on the keys, the command has to be repeated after they have
  /// ended.
  Outcome reserve(Reserve asked) {
    if (isLate(asked.id())) {
      return new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    }
    var held = holding.get(asked.id());
    if (held instanceof Prepared) {
      return context.done();
    } else if (held == null) {
      var refused = refusal(asked);
      if (refused != null) {
        return refused;
      }
      var reserved = new Reserved(asked.id(), asked.acknowledged(), asked.ranges());
      hold(reserved);
      TransactionRecord.put(context.memtable(), reserved);
    }
    for (var range : asked.ranges()) {
      var by = locks.againstRead(range, asked.id());
      if (by != null) {
        return new Outcome.Locked(by);
      }
    }
    return context.done();
  }

  private @Nullable Outcome refusal(Reserve asked) {
    if (closed != null) {
      return new Outcome.Failed(whyClosed());
    } else if (heldBytes >= WriteLimits.MAX_PREPARED_BYTES) {
      return new Outcome.Failed(Failure.TOO_MANY_TRANSACTIONS);
    }
    for (var range : asked.ranges()) {
      var by = locks.againstReservation(range, asked.id());
      if (by != null) {
        return new Outcome.Locked(by);
      }
    }
    return null;
  }

  /// Decides a transaction in its coordinator. A failure means that the transaction is aborted,
  /// unless an alarm has caused the failure. If the transaction has additions and no other group,
  /// the response has their [results][PartCheck#SUMS]. A transaction in one group that has reserved
  /// its keys waits for their readers.
  Outcome decide(Decide asked) {
    long session = context.command().session();
    long number = context.command().sequence();
    var part = asked.part();
    var id = new TransactionId(asked.coordinator(), session, number);
    var failure = session == 0 ? Failure.MALFORMED_REQUEST : refusal(part);
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    var by = lockOn(id, part);
    if (by != null) {
      boolean waits =
          context.hasLevel(FeatureLevel.VOTES)
              && asked.participants().isEmpty()
              && hasReserved(id, part);
      return waits ? new Outcome.Locked(by) : new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    }
    var checked = check(part);
    failure = failureOf(checked);
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    end(id);
    write(checked.plainPart());
    if (!asked.participants().isEmpty()) {
      keep(new Committed(new Attempt(id, 0), asked.participants()));
    } else if (!checked.sums().isEmpty()) {
      return new Outcome.Done(context.revision(), PartCheck.SUMS.encode(checked.sums()));
    }
    return context.done();
  }

  /// Whether a transaction has reserved all keys of its part.
  public boolean hasReserved(TransactionId id, TransactionPart part) {
    return holding.get(id) instanceof Reserved reserved
        && Footprint.of(part).isCoveredBy(new KeySet(reserved.ranges()));
  }

  void keep(Committed decision) {
    decisions.put(decision.id(), decision);
    TransactionRecord.put(context.memtable(), decision);
  }

  void write(TransactionPart part) {
    if (!part.isReadOnly()) {
      var outcome = context.get(KvWrites.class).apply(part.writes(), new ResponseBudget(0), false);
      require(outcome instanceof Outcome.Done, "a checked transaction has failed: %s", outcome);
    }
  }

  /// Releases the locks of a transaction.
  @Nullable Holding end(TransactionId id) {
    var held = holding.get(id);
    if (held != null) {
      release(held);
      TransactionRecord.delete(context.memtable(), held);
    }
    return held;
  }

  /// Commits or drops a prepared transaction. The response has the revision of the writes, or the
  /// newest revision if they were applied before. Its body is empty unless this command has changed
  /// keys.
  Outcome finish(Finish asked) {
    if (!hasVotedYes(asked.id())
        && end(asked.id()) instanceof Prepared held
        && held.position() == asked.position()) {
      long before = context.revision();
      write(held.part());

      if (context.revision() > before) {
        return new Outcome.Done(context.revision(), CHANGED);
      }
    }
    return context.done();
  }

  Outcome forget(List<TransactionId> ids) {
    for (var id : ids) {
      var decision = decisions.remove(id);
      if (decision != null && decision.isByVotes()) {
        context.get(Votes.class).keepNo(decision.attempt());
      } else if (decision != null) {
        TransactionRecord.delete(context.memtable(), decision);
      }
    }
    return context.done();
  }

  /// Closes the group to further transactions. Fails if some transactions are unfinished.
  Outcome close() {
    if (!isIdle()) {
      return new Outcome.Failed(Failure.TRANSACTIONS_LEFT);
    }
    closeAs(new Closed(context.hasLevel(FeatureLevel.NUMBERED_DELETIONS), 0, null));
    return context.done();
  }

  private void closeAs(Closed state) {
    closed = state;
    TransactionRecord.put(context.memtable(), state);
  }

  private void reopen() {
    TransactionRecord.delete(context.memtable(), requireNonNull(closed));
    closed = null;
  }

  /// Returns the failure that a new transaction gets in a closed group. While the group is only
  /// suspended it is a conflict, so that the client runs the transaction again.
  private Failure whyClosed() {
    return successor() == 0 && deletion() == null
        ? Failure.GROUP_NOT_FOUND
        : Failure.TRANSACTION_CONFLICT;
  }

  Outcome suspend(long successor) {
    if (!context.hasLevel(FeatureLevel.REVISION_FLOOR)) {
      return new Outcome.Failed(
          // The caller can try again, because the group's feature level soon follows that of
          // `default`.
          Failure.TRANSACTIONS_LEFT);
    } else if (!isClosedFinally() && deletion() == null) {
      closeAs(new Closed(false, (int) successor, null));
    }
    return doneIfDelivered();
  }

  private Outcome doneIfDelivered() {
    boolean isNeeded =
        !decisions.isEmpty() || holding.keySet().stream().anyMatch(this::hasVotedYes);
    return context.doneUnless(isNeeded ? Failure.TRANSACTIONS_LEFT : null);
  }

  void resume(long successor) {
    if (closed != null && closed.successor() == successor) {
      reopen();
    }
  }

  /// Suspends the group for one deletion at a time. The caller tries again after a failure. A group
  /// that votes is suspended before it is idle, because it keeps each commit for a while, and so
  /// may never be idle otherwise.
  Outcome suspendFor(Deletion asked) {
    boolean isReady = asked.isForced() || isIdle();
    if (!context.hasLevel(FeatureLevel.NUMBERED_CHANGES)
        || (deletion() != null && !asked.id().equals(deletion()))
        || !(isReady || context.hasLevel(FeatureLevel.VOTES))) {
      return new Outcome.Failed(Failure.TRANSACTIONS_LEFT);
    } else if (!isClosedFinally()) {
      closeAs(new Closed(false, 0, asked.id()));
    }
    return isReady ? doneIfDelivered() : new Outcome.Failed(Failure.TRANSACTIONS_LEFT);
  }

  void resumeAfter(TransactionId cancelled) {
    if (cancelled.equals(deletion())) {
      reopen();
    }
  }

  /// The deletion for which transactions are suspended; null if there is none.
  public @Nullable TransactionId deletion() {
    return closed == null ? null : closed.deletion();
  }

  /// The number of the restored group that is about to replace this one; 0 if transactions are not
  /// suspended.
  public int successor() {
    return closed == null ? 0 : closed.successor();
  }

  /// Whether this group is closed for its deletion in such a way that any node may finish that
  /// deletion.
  public boolean isClosedFinally() {
    return closed != null && closed.isFinal();
  }

  /// Writes all locks and decisions, so that the states of replicas can be compared.
  @Override
  public void write(WireWriter out) {
    holding.values().forEach(each -> TransactionRecord.CODEC.write(each, out));
    decisions.values().forEach(each -> TransactionRecord.CODEC.write(each, out));
    out.bool(closed != null);
  }
}
