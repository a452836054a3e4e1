package io.quorate.services.commit;

import static java.util.Objects.requireNonNull;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.CallFailure;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.contention.Hold;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.groups.SessionService;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.SessionId;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionCommands.Decide;
import io.quorate.store.etcd.commit.TransactionCommands.Prepare;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Commits one transaction across groups: prepares it in all participants, has the coordinator
/// decide, and then has the participants apply the decision.
///
/// If this node dies, or no step succeeds in time, [TransactionResolver] ends the transaction. If a
/// client repeats the call at another node, both nodes may drive it: the first decision counts.
final class TransactionCommit {
  /// A participating group, and the part of the transaction that concerns this group.
  record Share(Participant group, TransactionPart part) {}

  /// Receives the result of the transaction. Exactly one of the methods whose names begin with `on`
  /// is called, once.
  interface Result {
    /// The search for the place of a conflict, which begins when a group reports one.
    ConflictSearch conflicts();

    /// Begins to time a step in a group, and returns the action that ends the step.
    Runnable timeStep(Participant group);

    /// Called when the transaction has committed.
    ///
    /// @param revisions the revision of the commit in each group, by the number of the group
    /// @param sums the encoded results of the additions; empty if the coordinator has stored none
    void onCommitted(Map<Integer, Long> revisions, Bytes sums);

    /// Called when the transaction has conflicted with other transactions. It will never take
    /// effect.
    void onConflict();

    /// Called when the commit was refused for a reason other than a conflict.
    ///
    /// @param outcome the refusal; an [Outcome.Settled] if the transaction will never take effect
    void onRefused(Outcome outcome);

    /// Called when the outcome of the transaction is unknown. The client can repeat the call.
    void onFailure(CallFailure why);
  }

  private final Caller caller;
  private final SessionId.Sequence sequence;
  private final TransactionId id;
  private final List<Share> shares;
  private final ServedGroup coordinator;
  private final List<Share> others;
  private final Result result;

  /// The log position at which each group has prepared the transaction, by the number of the group.
  private final Map<Integer, Long> positions = new TreeMap<>();

  /// Why the transaction cannot be committed; null if it can so far.
  private @Nullable Outcome obstacle;

  private @Nullable CallFailure lost;

  /// Sets up the commit of one transaction.
  ///
  /// @param shares the shares of all groups, with the coordinator's share first
  TransactionCommit(
      Caller caller,
      SessionId.Sequence sequence,
      ServedGroup coordinator,
      List<Share> shares,
      Result result) {
    this.caller = caller;
    this.sequence = sequence;
    this.coordinator = coordinator;
    this.others = shares.subList(1, shares.size());
    this.shares = shares;
    this.id =
        new TransactionId(coordinator.number(), sequence.session().number(), sequence.number());
    this.result = result;
  }

  /// Starts the commit. Unless the transaction already holds locks, it first waits for earlier
  /// requests that have claimed its keys, and for the pauses of all its groups.
  ///
  /// @param holds what the transaction already holds in each group, by the number of the group
  void begin(Map<Integer, Step.Holds> holds) {
    if (holds.values().stream().anyMatch(Step.Holds::hasLocks)) {
      // A transaction that already holds locks does not wait for the requests that have claimed its
      // keys, because those requests may be waiting for its locks.
      prepare(holds.values().stream().allMatch(Step.Holds.RESERVATION::equals));
      return;
    }
    var claimed =
        others.stream()
            .filter(share -> holds.get(share.group.number()) == Step.Holds.NOTHING_BESIDE_CLAIMS)
            .toList();
    var pauses = coordinator.notices().pauses();
    Countdown.forAll(
        claimed,
        (share, done) -> share.group.awaitClaims(Footprint.of(share.part), done),
        () -> Hold.afterAll(pauses, () -> prepare(false)));
  }

  /// Prepares the transaction in the groups. A transaction that has reserved all its keys waits for
  /// their readers instead of being aborted. It cannot deadlock, because reservations exclude each
  /// other. Such a transaction is also prepared in its coordinator, because the command that
  /// decides cannot wait for readers.
  private void prepare(boolean waits) {
    Countdown.forAll(
        waits ? shares : others, (share, done) -> prepare(share, waits, done), this::onPrepared);
  }

  private void prepare(Share share, boolean waits, Runnable done) {
    var request = Prepare.CODEC.encode(new Prepare(id, sequence.acknowledged(), share.part));
    var command = Command.of(TransactionCommands.PREPARE, request);
    var call =
        step(
            share,
            outcome -> {
              if (outcome instanceof Outcome.Done prepared) {
                positions.put(share.group.number(), prepared.position());
              } else if (obstacle == null) {
                obstacle = outcome;
                explain(share, outcome);
              }
            },
            done);
    share.group.authorize(
        caller,
        command,
        call,
        encoded ->
            share.group.take(
                waits ? new Step.ProposeReserved(id, encoded) : new Step.Propose(encoded), call));
  }

  private void explain(Share share, Outcome outcome) {
    if (ConflictSearch.isConflict(outcome)) {
      result.conflicts().begin(id, share);
    }
  }

  /// Returns the callback for one of several commands that run in parallel. The callback runs
  /// `done` after an outcome as well as after a failure.
  private Callback<Outcome> step(Share share, Consumer<Outcome> then, Runnable done) {
    return timed(
        share,
        then.andThen(outcome -> done.run()),
        why -> {
          lost = why;
          done.run();
        });
  }

  private Callback<Outcome> timed(
      Share share, Consumer<Outcome> then, Consumer<CallFailure> failed) {
    var onAnswer = result.timeStep(share.group);
    return Callback.of(
        outcome -> {
          onAnswer.run();
          then.accept(outcome);
        },
        why -> {
          onAnswer.run();
          failed.accept(why);
        });
  }

  /// Aborts the transaction, unless an earlier attempt has committed it.
  void giveUp() {
    obstacle = new Outcome.Failed(Failure.TRANSACTION_CONFLICT);
    abort();
  }

  private void onPrepared() {
    if (obstacle == null && lost == null) {
      decide();
    } else {
      abort();
    }
  }

  private void decide() {
    var prepares = new ArrayList<PreparedGroup>();
    for (var share : others) {
      int group = share.group.number();
      prepares.add(new PreparedGroup(group, requireNonNull(positions.get(group))));
    }
    var request =
        Decide.CODEC.encode(new Decide(id.coordinator(), shares.getFirst().part, prepares));
    var command = SessionService.command(TransactionCommands.DECIDE, sequence, request);
    var call =
        timed(
            shares.getFirst(),
            outcome -> {
              explain(shares.getFirst(), outcome);
              if (TransactionEnd.isOpen(outcome)) {
                obstacle = outcome;
                abort();
              } else {
                onDecided(outcome);
              }
            },
            result::onFailure);
    coordinator.authorize(
        caller, command, call, encoded -> coordinator.group().propose(encoded, call));
  }

  private void abort() {
    if (obstacle instanceof Outcome.Failed(var why) && why == Failure.POLICY_CHANGED) {
      // If the policy of users and roles has changed, the transaction is not aborted, because the
      // node checks the call's rights again and repeats the call.
      result.onRefused(obstacle);
      return;
    }
    TransactionEnd.settle(
        caller,
        coordinator,
        id,
        sequence.acknowledged(),
        timed(shares.getFirst(), this::onDecided, result::onFailure));
  }

  /// Continues the commit after the coordinator has answered.
  ///
  /// @param outcome the coordinator's decision, which may stem from an earlier attempt, or the
  ///   reason why there is no decision and never will be
  private void onDecided(Outcome outcome) {
    if (TransactionEnd.isOpen(outcome)) {
      result.onRefused(outcome);
      return;
    }
    caller.audit().onChange(coordinator.name(), outcome.changedAt());

    if (coordinator.store().transactions().holding(id) != null) {
      TransactionEnd.finish(shares.getFirst().group, id, 0, Callback.ignored());
    }
    if (outcome instanceof Outcome.Settled(Outcome.Done(long revision, var sums, _), _)) {
      commit(revision, sums);
    } else {
      others.forEach(each -> follow(each, Callback.ignored()));

      answerAborted(outcome);
    }
  }

  private void follow(Share participant, Callback<Outcome> call) {
    long position =
        coordinator.store().transactions().decidedPosition(id, participant.group.number());
    TransactionEnd.finish(participant.group, id, position, call);
  }

  /// Commits the transaction in the groups other than the coordinator, and then answers the client.
  /// The client must not hear "committed" before all groups show the writes.
  private void commit(long revision, Bytes sums) {
    lost = null;
    var revisions = new TreeMap<Integer, Long>();
    revisions.put(id.coordinator(), revision);
    Countdown.forAll(
        others, (share, done) -> commit(share, revisions, done), () -> onFollowed(revisions, sums));
  }

  private void commit(Share share, Map<Integer, Long> revisions, Runnable done) {
    Consumer<Outcome> then =
        outcome -> {
          if (outcome instanceof Outcome.Done(long written, var changed, _)) {
            if (!changed.isEmpty()) {
              caller.audit().onChange(share.group.name(), written);
            }
            revisions.put(share.group.number(), written);
          }
        };
    follow(share, step(share, then, done));
  }

  private void onFollowed(Map<Integer, Long> revisions, Bytes sums) {
    if (lost == null) {
      result.onCommitted(revisions, sums);
    } else {
      result.onFailure(lost);
    }
  }

  private void answerAborted(Outcome decision) {
    if (!(decision instanceof Outcome.Settled(Outcome.Failed(var recorded), _))) {
      result.onRefused(decision);
      return;
    }
    // The reason for the abort comes from a participant if one has given a reason, because the
    // coordinator knows only that the transaction was cancelled.
    var why =
        recorded == Failure.GIVEN_UP && obstacle instanceof Outcome.Failed(var first)
            ? first
            : recorded;
    if (why == Failure.TRANSACTION_CONFLICT || why == Failure.GIVEN_UP || why == Failure.LOCKED) {
      result.onConflict();
    } else {
      result.onRefused(new Outcome.Settled(new Outcome.Failed(why), false));
    }
  }
}
