package io.quorate.store.etcd.commit;

import static io.quorate.base.InvariantException.require;

import io.quorate.api.errors.Failure;
import io.quorate.api.errors.WriteLimits;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.command.TransactionCommands.Decide;
import io.quorate.store.etcd.command.TransactionCommands.Finish;
import io.quorate.store.etcd.command.TransactionCommands.Prepare;
import io.quorate.store.etcd.command.TransactionCommands.Reserve;
import io.quorate.store.etcd.keys.KvWrites;
import io.quorate.store.etcd.query.ResponseBudget;
import io.quorate.store.etcd.request.KeyRange;
import io.quorate.store.etcd.request.KeySet;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.StoredTransactions;
import io.quorate.store.storage.mvcc.TransactionRecord;
import io.quorate.store.storage.mvcc.TransactionRecord.Closed;
import io.quorate.store.storage.mvcc.TransactionRecord.Committed;
import io.quorate.store.storage.mvcc.TransactionRecord.Holding;
import io.quorate.store.storage.mvcc.TransactionRecord.Prepared;
import io.quorate.store.storage.mvcc.TransactionRecord.Reserved;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The transactions across groups in which this group takes part now.
public final class Transactions {
  /// Estimated heap use of a transaction in addition to its writes, rounded up. All replicas count
  /// alike.
  private static final long OVERHEAD = 1_000;

  /// Estimated heap use of a locked key or range in addition to its bytes.
  private static final long LOCK_OVERHEAD = 300;

  /// What the transactions of a group work with.
  ///
  /// @param keys the newest state
  /// @param check compares the reads of the current command with the newest state
  /// @param leases tells whether a lease exists
  /// @param memtable gives the memtable that receives the changes
  /// @param refusal the failure with which alarms reject a request; null if they allow it
  /// @param revision gives the newest revision
  /// @param position gives the position of the current command in the log
  public record Ports(
      Keys keys,
      Function<List<SeenRange>, ReadCheck> check,
      KvWrites writes,
      LongPredicate leases,
      Supplier<Memtable> memtable,
      Refusal refusal,
      LongSupplier revision,
      LongSupplier position) {}

  /// See [Ports#refusal].
  public interface Refusal {
    @Nullable Failure of(Request request);
  }

  private final Ports ports;

  /// The transactions that have locked keys here.
  private final TreeMap<TransactionId, Holding> holding = new TreeMap<>();

  private final TreeMap<TransactionId, Committed> decisions = new TreeMap<>();
  private final KeyLocks locks = new KeyLocks();
  private final List<ReadGuard> reads = new ArrayList<>();
  private long heldBytes;
  private long heapBytes;
  private @Nullable Closed closed;

  /// Loads the transactions from an engine.
  public Transactions(EngineView stored, Ports ports) {
    this.ports = ports;
    StoredTransactions.read(
        stored,
        record -> {
          switch (record) {
            case Holding held -> hold(held);
            case Committed decision -> decisions.put(decision.id(), decision);
            case Closed found -> closed = found;
          }
        });
  }

  /// The size by which commands are refused when they are applied. It leaves out most of the locks,
  /// and has to stay so, because replicas of all versions must apply alike.
  private static long sizeOf(Holding held) {
    return switch (held) {
      case Prepared prepared -> OVERHEAD + prepared.part().encodedWrites().length();
      case Reserved reserved ->
          OVERHEAD + reserved.ranges().stream().mapToLong(keys -> 2L * keys.from().length()).sum();
    };
  }

  /// The size by which nodes refuse transactions before they propose them.
  private static long heapSizeOf(Holding held) {
    return switch (held) {
      case Prepared(_, _, _, _, var part) ->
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

  // The state

  /// Whether no transaction waits for this group or another one.
  public boolean isIdle() {
    return holding.isEmpty() && decisions.isEmpty();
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

  /// Whether a transaction is among the [#decisions].
  public boolean hasDecision(TransactionId id) {
    return decisions.containsKey(id);
  }

  /// The decisions that participants may still need.
  public Collection<Committed> decisions() {
    return Collections.unmodifiableCollection(decisions.values());
  }

  /// The prepare in another group that this coordinator has decided to commit; 0 if there is none,
  /// so that every prepare there has to be dropped. Valid only once the transaction is decided.
  public long decidedPosition(TransactionId id, int group) {
    var decision = decisions.get(id);
    return decision == null ? 0 : decision.positionIn(group);
  }

  /// Whether a prepared transaction will write a key if it is committed.
  public boolean hasPreparedWrites() {
    return locks.againstRead(KeyRange.ALL, null) != null;
  }

  /// Begins a read of the newest state of some keys.
  public ReadGuard guard(List<KeyRange> keys) {
    TransactionId by = null;
    for (int i = 0; by == null && !holding.isEmpty() && i < keys.size(); i++) {
      by = locks.againstRead(keys.get(i), null);
    }
    return new ReadGuard(keys, by, reads);
  }

  /// The transaction that has locked a key of a request; null if there is none.
  public @Nullable TransactionId lockOn(Request.Op request) {
    return holding.isEmpty() ? null : locks.against(request, null);
  }

  /// The transaction because of which a lease must not end yet; null if there is none.
  public @Nullable TransactionId lockOnLease(long id) {
    return locks.onLease(id);
  }

  // Commands

  /// The response is the position of the prepare (8 bytes). A transaction that is prepared already
  /// keeps its position.
  public Outcome prepare(Prepare asked) {
    var held = holding.get(asked.id());
    if (held instanceof Prepared already) {
      return position(already);
    }
    var part = asked.part();
    var refused = refusal(part);
    if (refused != null) {
      return new Outcome.Failed(refused);
    } else if (heldBytes >= WriteLimits.MAX_PREPARED_BYTES) {
      return new Outcome.Failed(Failure.TOO_MANY_TRANSACTIONS);
    }
    var by = holding.isEmpty() ? null : locks.against(part, asked.id());
    if (by != null) {
      return new Outcome.Locked(by);
    }
    var leases = new TreeSet<Long>();
    var failure = check(part, leases::add);
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    leases.remove(0L);
    var now =
        new Prepared(
            asked.id(),
            ports.position.getAsLong(),
            asked.acknowledged(),
            List.copyOf(leases),
            part);
    if (held != null) {
      release(held);
    }
    hold(now);
    ports.memtable.get().putTransaction(now.id(), now);
    var written =
        new KeySet(
            KeyLocks.writtenKeys(part).stream().map(key -> KeyRange.of(key, Bytes.EMPTY)).toList());
    for (var read : reads) {
      if (read.keys.stream().anyMatch(written::overlaps)) {
        read.onLock(now.id(), ports.revision.getAsLong());
      }
    }
    return position(now);
  }

  private Outcome position(Prepared held) {
    return Outcome.Done.ofPosition(ports.revision.getAsLong(), held.position());
  }

  private @Nullable Failure refusal(TransactionPart part) {
    if (closed != null) {
      return Failure.GROUP_NOT_FOUND;
    }
    var invalid = part.check(Integer.MAX_VALUE);
    return invalid != null || part.isReadOnly() ? invalid : ports.refusal.of(part.writes());
  }

  /// Whether a part can be committed now: the failure, or null if it can.
  ///
  /// @param leases takes the leases that it depends on, and 0
  private @Nullable Failure check(TransactionPart part, LongConsumer leases) {
    var checked = ports.check.apply(part.reads());
    if (!checked.isUnchanged()) {
      return Failure.TRANSACTION_CONFLICT;
    }
    checked.leases().forEach(leases::accept);
    for (var op : part.writes().success()) {
      if (op instanceof Request.Put put) {
        if (put.lease() != 0 && !ports.leases.test(put.lease())) {
          return Failure.LEASE_NOT_FOUND;
        }
        leases.accept(put.lease());
      }
    }
    for (var key : KeyLocks.writtenKeys(part)) {
      var version = ports.keys.live(key, Keys.NEWEST);
      leases.accept(version == null ? 0 : version.lease());
    }
    return null;
  }

  /// Locks keys against writes. The transaction can then read them and commit without a conflict.
  ///
  /// The lock stops later transactions immediately. While earlier ones still hold locks, the
  /// command has to be repeated after them. So later transactions cannot delay a reservation.
  public Outcome reserve(Reserve asked) {
    var held = holding.get(asked.id());
    if (held instanceof Prepared) {
      return done();
    } else if (held == null) {
      var refused = refusal(asked);
      if (refused != null) {
        return refused;
      }
      var reserved = new Reserved(asked.id(), asked.acknowledged(), asked.ranges());
      hold(reserved);
      ports.memtable.get().putTransaction(reserved.id(), reserved);
    }
    for (var range : asked.ranges()) {
      var by = locks.againstRead(range, asked.id());
      if (by != null) {
        return new Outcome.Locked(by);
      }
    }
    return done();
  }

  private @Nullable Outcome refusal(Reserve asked) {
    if (closed != null) {
      return new Outcome.Failed(Failure.GROUP_NOT_FOUND);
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

  /// The decision of a coordinator. A failure means "aborted", unless an alarm is the reason.
  ///
  /// @param session the client's session
  /// @param number that of the command in the session
  public Outcome decide(long session, long number, Decide asked) {
    var part = asked.part();
    var id = new TransactionId(asked.coordinator(), session, number);
    var failure = session == 0 ? Failure.MALFORMED_REQUEST : refusal(part);
    if (failure == null && !holding.isEmpty() && locks.against(part, id) != null) {
      failure = Failure.TRANSACTION_CONFLICT;
    }
    failure = failure == null ? check(part, lease -> {}) : failure;
    if (failure != null) {
      return new Outcome.Failed(failure);
    }
    end(id);
    write(part);
    if (!asked.participants().isEmpty()) {
      var decision = new Committed(id, asked.participants());
      decisions.put(id, decision);
      ports.memtable.get().putTransaction(id, decision);
    }
    return done();
  }

  private void write(TransactionPart part) {
    if (!part.isReadOnly()) {
      var outcome = ports.writes.apply(part.writes(), new ResponseBudget(0), false);
      require(outcome instanceof Outcome.Done, "a checked transaction has failed: %s", outcome);
    }
  }

  /// Releases the locks of a transaction.
  private @Nullable Holding end(TransactionId id) {
    var held = holding.get(id);
    if (held != null) {
      release(held);
      ports.memtable.get().putTransaction(id, null);
    }
    return held;
  }

  /// The response has the revision of the writes, or the newest one if they were applied before.
  public Outcome finish(Finish asked) {
    if (end(asked.id()) instanceof Prepared held && held.position() == asked.position()) {
      write(held.part());
    }
    return done();
  }

  public Outcome forget(List<TransactionId> ids) {
    for (var id : ids) {
      if (decisions.remove(id) != null) {
        ports.memtable.get().putTransaction(id, null);
      }
    }
    return done();
  }

  /// Refuses all further transactions, unless some are not finished.
  ///
  /// @param isFinal see [Closed]
  public Outcome close(boolean isFinal) {
    if (!isIdle()) {
      return new Outcome.Failed(Failure.TRANSACTIONS_LEFT);
    }
    closed = new Closed(isFinal);
    ports.memtable.get().putTransaction(closed.id(), closed);
    return done();
  }

  /// Whether the deletion of the group has begun, and any node may finish it.
  public boolean isClosedFinally() {
    return closed != null && closed.isFinal();
  }

  private Outcome done() {
    return new Outcome.Done(ports.revision.getAsLong(), Bytes.EMPTY);
  }

  /// Writes everything, to compare replicas.
  public void write(WireWriter out) {
    holding.values().forEach(each -> TransactionRecord.CODEC.write(each, out));
    decisions.values().forEach(each -> TransactionRecord.CODEC.write(each, out));
    out.bool(closed != null);
  }
}
