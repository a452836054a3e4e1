package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireWriter;
import io.quorate.node.requests.Callback;
import io.quorate.services.contention.Hold;
import io.quorate.services.groups.ReplicatedMemory;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.Verdict;
import io.quorate.store.etcd.commit.Votes;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Executes the steps of transactions in a group that has a replica on this node.
///
/// @param isAbandoned reports whether the client has gone; may be called on any thread
record LocalParticipant(ServedGroup group, BooleanSupplier isAbandoned) implements Participant {
  /// How long the listing of open transactions waits for a read barrier. The wait is limited
  /// because a group without a leader would never pass the barrier.
  private static final long BARRIER_PATIENCE_NANOS = 2_000_000_000;

  LocalParticipant(ServedGroup group) {
    this(group, () -> false);
  }

  @Override
  public int number() {
    return group.number();
  }

  @Override
  public String name() {
    return group.name();
  }

  @Override
  public void authorize(
      Caller caller, Command command, Callback<Outcome> call, Consumer<Bytes> then) {
    group.authorize(caller, command, call, then);
  }

  @Override
  public void take(Step step, Callback<Outcome> call) {
    switch (step) {
      case Step.Propose(var command) -> group.group().propose(command, call);
      case Step.ProposeUnlocked(var command) -> group.locks().propose(command, call);
      case Step.ProposeReserved(var id, var command) ->
          group
              .locks()
              .propose(command, () -> group.store().transactions().holding(id) != null, call);
      case Step.AwaitClaims(var keys) ->
          Hold.afterAll(
              group.notices().beforeLocking(() -> keys), () -> call.onResult(done(Bytes.EMPTY)));
      case Step.AwaitLocks(var id, var part) ->
          Hold.afterAll(
              hasVotedYes(id) ? List.of() : group.notices().beforeLocking(() -> Footprint.of(part)),
              () -> group.locks().awaitUnlocked(id, part, () -> call.onResult(done(Bytes.EMPTY))));
      case Step.RecallVote(var attempt) -> {
        var verdict = group.store().subject(Votes.class).verdictOn(attempt);
        call.onResult(done(verdict == null ? Bytes.EMPTY : Verdict.CODEC.encode(verdict)));
      }
      case Step.Confirm(var reads) -> group.afterBarrier(call, () -> confirm(reads, call));
      case Step.Explain(var id, var part) -> explain(id, part, call);
      case Step.Settle settle -> settle(settle, call);
      case Step.FindHeld(var prepares) ->
          group.afterBarrier(call, () -> call.onResult(findHeld(prepares)));
      case Step.ListOpen _ -> listOpen(call);
      case Step.RecallAll _ ->
          call.onResult(
              done(
                  Suspension.DECISIONS.encode(
                      List.copyOf(group.store().transactions().decisions()))));
      case Step.Recall(var id, int participant) -> call.onResult(decision(id, participant));
    }
  }

  private Outcome done(Bytes body) {
    return new Outcome.Done(group.store().revision(), body);
  }

  @Override
  public void inspect(
      TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Inspected> then) {
    Runnable inspect = () -> inspectAdmitted(id, part, reply, then);
    group
        .availability()
        .whenConfirmed(
            group.replyTo(reply), () -> group.quota().admit(part.writes(), reply, inspect));
  }

  private void inspectAdmitted(
      TransactionId id, TransactionPart part, Rpc.Reply reply, Consumer<Step.Inspected> then) {
    if (group.store().transactions().isFull()
        || !group.mayGrow(ReplicatedMemory.Kind.TRANSACTIONS)) {
      reply.fail(Failure.TOO_MANY_TRANSACTIONS);
    } else {
      then.accept(
          new Step.Inspected(holds(id, part), canVote() ? group.group().replica().applied() : 0));
    }
  }

  private boolean canVote() {
    return FeatureLevel.VOTES.isReachedAt(group.store().featureLevel());
  }

  private boolean hasVotedYes(TransactionId id) {
    return group.store().transactions().hasVotedYes(id);
  }

  private Step.Holds holds(TransactionId id, TransactionPart part) {
    var transactions = group.store().transactions();
    if (transactions.holding(id) == null) {
      boolean isLocked = canVote() && transactions.lockOn(id, part) != null;
      return !isLocked && group.notices().beforeLocking(() -> Footprint.of(part)).isEmpty()
          ? Step.Holds.NOTHING
          : Step.Holds.NOTHING_BESIDE_CLAIMS;
    } else if (hasVotedYes(id)) {
      return Step.Holds.EARLIER_ATTEMPT;
    }
    return transactions.hasReserved(id, part) ? Step.Holds.RESERVATION : Step.Holds.SOME_LOCKS;
  }

  private void confirm(List<SeenRange> reads, Callback<Outcome> call) {
    var store = group.store();
    var guard = store.transactions().guard(SeenRange.keysOf(reads));
    store
        .reads()
        .confirm(
            reads,
            isAbandoned::getAsBoolean,
            outcome -> {
              guard.close();
              var by = guard.lockedBy();
              call.onResult(by == null ? outcome : new Outcome.Locked(by));
            });
  }

  private void explain(TransactionId id, TransactionPart part, Callback<Outcome> call) {
    var locked = group.store().transactions().lockedKeyOf(id, Footprint.of(part));
    if (locked == null) {
      group.store().reads().findChanged(part.reads(), isAbandoned::getAsBoolean, call::onResult);
    } else {
      call.onResult(done(locked));
    }
  }

  /// Lists the open transactions. It tries a barrier first, because a lagging replica may still
  /// know transactions that ended long ago.
  private void listOpen(Callback<Outcome> call) {
    var waiting = new ArrayDeque<>(List.of(call));
    Runnable answer =
        () -> {
          if (!waiting.isEmpty()) {
            var open = OpenTransactions.of(group.store().transactions());
            waiting.remove().onResult(done(OpenTransactions.CODEC.encode(open)));
          }
        };
    group.group().barrier(Callback.of(_ -> answer.run(), _ -> answer.run()));
    group.node().after(BARRIER_PATIENCE_NANOS, answer);
  }

  private Outcome decision(TransactionId id, int participant) {
    var store = group.store();
    return Outcome.Done.ofPosition(
        store.revision(), store.transactions().decidedPosition(id, participant));
  }

  private void settle(Step.Settle step, Callback<Outcome> call) {
    Consumer<Outcome> then =
        outcome ->
            call.onResult(
                TransactionEnd.isOpen(outcome) ? outcome : decision(step.id(), step.participant()));
    TransactionEnd.settle(
        Caller.NODE, group, step.id(), step.acknowledged(), Callback.of(then, call::onFailure));
  }

  /// Reports which of the given prepares this group still holds, so that another group learns which
  /// of its decisions the group has applied. A participant forgets a transaction when the
  /// transaction ends, so it has applied a decision if it no longer holds the prepare that the
  /// decision names.
  private Outcome findHeld(List<Step.Decided> prepares) {
    var answers = new WireWriter(prepares.size());
    for (var each : prepares) {
      boolean isHeld =
          group.store().transactions().holding(each.id()) instanceof Prepared held
              && held.position() == each.position();
      if (isHeld && each.isOverdue() && !hasVotedYes(each.id())) {
        TransactionEnd.finish(this, each.id(), each.position(), Callback.ignored());
      }
      answers.bool(isHeld);
    }
    return done(answers.toBytes());
  }
}
