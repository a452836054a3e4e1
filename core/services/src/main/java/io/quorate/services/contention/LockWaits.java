package io.quorate.services.contention;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.base.accounts.Charge;
import io.quorate.node.Group;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.services.rpc.CallTimer;
import io.quorate.services.rpc.CallTimer.Phase;
import io.quorate.services.rpc.Caller;
import io.quorate.store.KvStore;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.query.PartOutcome;
import io.quorate.store.etcd.query.RangePart;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.state.apply.CommandTable;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Runs the reads and commands of a group that may meet a lock of a transaction across groups. Each
/// is tried again once the transaction has ended on this node, until the group's timeout.
public final class LockWaits {
  /// The maximum number of waiting requests; further ones fail.
  private static final int MAX_WAITING = 100_000;

  /// The maximum number of this node's requests that may have a claim at the same time. A request
  /// beyond this limit can claim its keys later, when it meets another lock.
  private static final int MAX_CLAIMS = 64;

  /// The maximum total size of the commands that wait while writes are paused; further ones fail.
  private static final long MAX_PAUSED_BYTES = 32 << 20;

  /// How long a transaction that holds nothing waits for the locks on its keys. It then tries to
  /// commit all the same, so that its client learns where the conflict is.
  private static final long BEFORE_COMMIT_NANOS = 1_000_000_000;

  private static final Outcome LOCKED = new Outcome.Failed(Failure.LOCKED);

  private record Waiting(TransactionId by, Waiter<?> waiter) {}

  private final Scheduler node;
  private final Group<Outcome> group;
  private final KvStore store;
  private final Notices notices;

  /// The waiting requests. They are not ordered by age, because a request may wait for several
  /// transactions in turn.
  private final List<Waiting> waiting = new ArrayList<>();

  private int claims;
  private long pausedBytes;
  private boolean isTimerSet;
  private Consumer<Ballot> ownAttemptListener = _ -> {};

  public LockWaits(Scheduler node, Group<Outcome> group, KvStore store) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.notices = new Notices(node, group, store);
    group.onProgress(this::onProgress);
  }

  public Notices notices() {
    return notices;
  }

  /// Sets the listener that runs when a client waits for an earlier attempt of its own transaction.
  /// The client has then given up on that attempt's driver, so the listener ends it.
  public void onOwnAttempt(Consumer<Ballot> listener) {
    ownAttemptListener = listener;
  }

  private void endOwnAttempt(TransactionId id) {
    if (store.transactions().holding(id) instanceof Prepared held && held.ballot() != null) {
      ownAttemptListener.accept(held.ballot());
    }
  }

  /// Runs `then` when no other transaction or attempt has locked a key of a transaction's part, or
  /// after a short time.
  public void awaitUnlocked(TransactionId id, TransactionPart part, Runnable then) {
    endOwnAttempt(id);
    new BeforeCommit(id, part, then).attempt();
  }

  /// Reads the newest state of some keys, at a moment at which no transaction has locked them.
  ///
  /// @param read begins the read, and takes its callback
  public void read(
      List<KeyRange> keys,
      Consumer<Consumer<Outcome>> read,
      CallTimer timer,
      Consumer<Outcome> then) {
    ToLongFunction<Outcome> revision =
        result -> result instanceof Outcome.Done done ? done.revision() : Keys.NEWEST;
    new Read<>(keys, read, revision, LOCKED, timer, then).attempt();
  }

  /// Like [#read], but reads the first part of a streamed range.
  public void readPart(
      KeyRange keys, Consumer<Consumer<PartOutcome>> read, Consumer<PartOutcome> then) {
    ToLongFunction<PartOutcome> revision =
        result -> result instanceof RangePart part ? part.revision() : Keys.NEWEST;
    new Read<>(
            List.of(keys),
            read,
            revision,
            new PartOutcome.Failed(Failure.LOCKED),
            CallTimer.NONE,
            then)
        .attempt();
  }

  /// Proposes a command until it meets no lock. Its outcome is never [Outcome.Locked].
  public void propose(Bytes command, Callback<Outcome> call) {
    propose(command, Caller.NODE, call);
  }

  /// Proposes a command for a client's call, and repeats it until it meets no lock.
  public void propose(Bytes command, Caller caller, Callback<Outcome> call) {
    propose(command, () -> true, caller, call);
  }

  /// Proposes a command until it meets no lock, or until `isWanted` returns false.
  ///
  /// @param isWanted is asked before each attempt. If it returns false, the command fails like one
  ///   whose keys stay locked
  public void propose(Bytes command, BooleanSupplier isWanted, Callback<Outcome> call) {
    propose(command, isWanted, Caller.NODE, call);
  }

  private void propose(
      Bytes command, BooleanSupplier isWanted, Caller caller, Callback<Outcome> call) {
    var proposal = new Proposal(command, isWanted, caller, call);
    var pauses = notices.pauses();
    if (pauses.isEmpty()
        || CommandTable.typeOf(command).filter(type -> type.is(Action.Writing.class)).isEmpty()) {
      proposal.attempt();
    } else if (pausedBytes >= MAX_PAUSED_BYTES) {
      call.onFailure(CallFailure.TOO_MANY_REQUESTS);
    } else {
      pausedBytes += command.length();
      caller.timer().enter(Phase.PAUSE);
      Hold.afterAll(
          pauses,
          () -> {
            pausedBytes -= command.length();
            proposal.attempt();
          });
    }
  }

  /// A read or command that may meet locks, with the state that lasts through all its attempts.
  private abstract class Waiter<T> {
    final CallTimer timer;
    private final long since = node.now();
    private final T locked;
    private final Consumer<T> then;
    private boolean hasWaited;

    /// Releases the request's claim; null if it has none.
    private @Nullable Runnable release;

    private long claimedAt;

    /// Creates the waiting state of one request.
    ///
    /// @param locked the result if the keys stay locked for too long
    Waiter(T locked, CallTimer timer, Consumer<T> then) {
      this.timer = timer;
      this.locked = locked;
      this.then = then;
    }

    abstract void attempt();

    /// The keys that the request claims if it has to wait again; null if it claims none.
    abstract @Nullable Footprint keys();

    long patienceNanos() {
      return group.timeoutNanos();
    }

    final void await(TransactionId by) {
      if (waiting.size() >= MAX_WAITING || isLate()) {
        giveUp();
        return;
      }
      if (hasWaited) {
        claim();
      }
      hasWaited = true;
      if (store.transactions().holding(by) == null) {
        attempt();
      } else {
        timer.enter(Phase.LOCKS);
        waiting.add(new Waiting(by, this));
        group.awaitDecisions();
        setTimer();
      }
    }

    private void claim() {
      if (node.now() - claimedAt >= Notices.CLAIM_NANOS) {
        releaseClaim();
      }
      var keys = release == null && claims < MAX_CLAIMS ? keys() : null;
      if (keys != null) {
        claims++;
        claimedAt = node.now();
        release = notices.publish(new Notice.Claim(keys));
      }
    }

    final void releaseClaim() {
      if (release != null) {
        release.run();
        release = null;
        claims--;
      }
    }

    final boolean isLate() {
      return node.now() - since >= patienceNanos();
    }

    final void giveUp() {
      end(locked);
    }

    final void end(T result) {
      releaseClaim();
      then.accept(result);
    }
  }

  private final class Read<T> extends Waiter<T> {
    private final List<KeyRange> keys;
    private final Consumer<Consumer<T>> read;
    private final ToLongFunction<T> revision;

    Read(
        List<KeyRange> keys,
        Consumer<Consumer<T>> read,
        ToLongFunction<T> revision,
        T locked,
        CallTimer timer,
        Consumer<T> then) {
      super(locked, timer, then);
      this.keys = keys;
      this.read = read;
      this.revision = revision;
    }

    @Override
    Footprint keys() {
      return Footprint.reading(keys);
    }

    @Override
    void attempt() {
      var guard = store.transactions().guard(keys);
      var owner = guard.lockedBy();
      if (owner != null) {
        await(owner);
        return;
      }
      timer.enter(Phase.READING);
      read.accept(result -> {
        guard.close();
        var by = guard.lockedAt(revision.applyAsLong(result));
        if (by == null) {
          end(result);
        } else {
          await(by);
        }
      });
    }
  }

  private final class BeforeCommit extends Waiter<Outcome> {
    private final TransactionId id;
    private final TransactionPart part;

    BeforeCommit(TransactionId id, TransactionPart part, Runnable then) {
      super(LOCKED, CallTimer.NONE, _ -> then.run());
      this.id = id;
      this.part = part;
    }

    @Override
    @Nullable Footprint keys() {
      return null;
    }

    @Override
    long patienceNanos() {
      return BEFORE_COMMIT_NANOS;
    }

    @Override
    void attempt() {
      var by = store.transactions().hasVotedYes(id) ? id : store.transactions().lockOn(id, part);
      if (by == null) {
        giveUp();
      } else {
        await(by);
      }
    }
  }

  private final class Proposal extends Waiter<Outcome> implements Callback<Outcome> {
    private final Bytes command;
    private final Charge charge;
    private final BooleanSupplier isWanted;
    private final Callback<Outcome> call;

    /// Whether the lock that the command has met last is on its sequence number, and not on keys.
    private boolean awaitsNumber;

    Proposal(Bytes command, BooleanSupplier isWanted, Caller caller, Callback<Outcome> call) {
      super(LOCKED, caller.timer(), call::onResult);
      this.charge = caller.charge();
      this.command = command;
      this.isWanted = isWanted;
      this.call = call;
    }

    @Override
    @Nullable Footprint keys() {
      return awaitsNumber ? null : CommandTable.actionOf(command).footprint();
    }

    @Override
    void attempt() {
      if (isWanted.getAsBoolean()) {
        timer.enter(Phase.CONSENSUS);
        group.propose(command, charge, this);
      } else {
        giveUp();
      }
    }

    @Override
    public void onResult(Outcome outcome) {
      timer.enterAt(Phase.APPLYING, group.replica().ownBatchBegunAt());
      timer.enter(Phase.OTHER);
      if (outcome instanceof Outcome.Locked(var by)) {
        awaitsNumber = hasNumberOf(by);
        if (awaitsNumber) {
          endOwnAttempt(by);
        }
        await(by);
      } else {
        end(outcome);
      }
    }

    private boolean hasNumberOf(TransactionId id) {
      try {
        var decoded = CommandTable.decode(command);
        return id.coordinator() == group.number()
            && id.session() == decoded.session()
            && id.number() == decoded.sequence();
      } catch (MalformedException e) {
        throw new InvariantException("a malformed command has met a lock: " + e.getMessage());
      }
    }

    @Override
    public void onFailure(CallFailure why) {
      releaseClaim();
      call.onFailure(why);
    }
  }

  private void onProgress() {
    if (waiting.isEmpty()) {
      return;
    }
    var transactions = store.transactions();
    var free = new ArrayList<Waiting>();
    waiting.removeIf(each -> transactions.holding(each.by) == null && free.add(each));
    free.forEach(each -> each.waiter.attempt());
    if (!waiting.isEmpty()) {
      group.awaitDecisions();
    }
  }

  private void setTimer() {
    if (!isTimerSet) {
      isTimerSet = true;
      node.after(group.timeoutNanos() / 10, this::expire);
    }
  }

  private void expire() {
    isTimerSet = false;
    var late = new ArrayList<Waiting>();
    waiting.removeIf(each -> each.waiter.isLate() && late.add(each));
    late.forEach(each -> each.waiter.giveUp());
    if (!waiting.isEmpty()) {
      setTimer();
    }
  }
}
