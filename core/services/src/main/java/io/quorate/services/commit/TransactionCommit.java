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
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Verdict;
import io.quorate.store.etcd.commit.VoteCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.etcd.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Serves one call that commits a transaction with writes. It waits for what is in the way, has
/// [Voting] decide a transaction in several groups, and takes the answer from the client's session.
///
/// If this node dies, [TransactionResolver] ends the transaction. If a client repeats the call at
/// another node, both nodes may drive it, and at most one of their attempts commits.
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

    boolean acceptsEarlyAnswer();

    /// Called instead of [#onCommitted] when all groups have voted yes, if the client accepts that.
    ///
    /// @param leastRevisions see [Verdict.Yes], by the number of the group
    void onDurable(Map<Integer, Long> leastRevisions);

    /// Called when the transaction has committed, and all groups have applied it.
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

  /// Inspects all groups of the transaction, and passes on their answers by the number of the
  /// group. It fails the call instead if a group refuses the transaction.
  interface Inspector extends Consumer<Consumer<Map<Integer, Step.Inspected>>> {}

  final Caller caller;
  final TransactionId id;
  final List<Share> shares;
  final ServedGroup coordinator;
  final Result result;
  private final SessionId.Sequence sequence;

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
    this.shares = shares;
    this.id =
        new TransactionId(coordinator.number(), sequence.session().number(), sequence.number());
    this.result = result;
  }

  List<Share> others() {
    return shares.subList(1, shares.size());
  }

  long acknowledged() {
    return sequence.acknowledged();
  }

  /// Whether the coordinator's replica knows that the sequence number has its outcome.
  boolean isSettled() {
    return coordinator.store().subject(Sessions.class).isSettled(id.session(), id.number());
  }

  static boolean isReserved(Map<Integer, Step.Inspected> found) {
    return found.values().stream().allMatch(each -> each.holds() == Step.Holds.RESERVATION);
  }

  static List<Share> where(
      List<Share> shares, Map<Integer, Step.Inspected> found, Step.Holds holds) {
    return shares.stream()
        .filter(each -> requireNonNull(found.get(each.group.number())).holds() == holds)
        .toList();
  }

  void begin(Inspector inspector) {
    inspector.accept(found -> {
      if (!found.values().stream().allMatch(Step.Inspected::canVote)) {
        new TwoPhaseCommit(this).begin(found);
      } else if (shares.size() == 1) {
        commitInOneGroup();
      } else {
        awaitObstacles(found, inspector);
      }
    });
  }

  /// A transaction in one group is one log entry. It takes no locks, so it need not wait for
  /// claims.
  private void commitInOneGroup() {
    var part = shares.getFirst().part;
    if (coordinator.store().transactions().holding(id) != null) {
      decide(List.of());
    } else {
      Hold.afterAll(
          coordinator.notices().pauses(),
          () -> coordinator.locks().awaitUnlocked(id, part, () -> decide(List.of())));
    }
  }

  /// Before the groups vote, waits once for pauses, for claims and locks on the keys, and for an
  /// earlier attempt. A transaction that has reserved keys waits only for the latter, because the
  /// others may be waiting for its reservation.
  private void awaitObstacles(Map<Integer, Step.Inspected> found, Inspector inspector) {
    var blocked =
        found.values().stream().anyMatch(each -> each.holds().hasLocks())
            ? where(shares, found, Step.Holds.EARLIER_ATTEMPT)
            : where(shares, found, Step.Holds.NOTHING_BESIDE_CLAIMS);
    if (blocked.isEmpty() || isSettled()) {
      vote(found);
      return;
    }
    // The groups are inspected again, because they refuse a vote whose inspection is old.
    Countdown.forAll(
        blocked,
        (share, done) ->
            share.group.take(
                new Step.AwaitLocks(id, share.part), Callback.of(_ -> done.run(), _ -> done.run())),
        () -> inspector.accept(this::vote));
  }

  private void vote(Map<Integer, Step.Inspected> found) {
    if (isSettled()) {
      abort();
    } else if (found.values().stream().allMatch(Step.Inspected::canVote)) {
      new Voting(this).begin(found);
    } else {
      new TwoPhaseCommit(this).begin(found); // a replica that is further behind has answered
    }
  }

  /// Notes why a group has not accepted the transaction, unless another group has done so before.
  void onObstacle(Share share, Outcome outcome) {
    if (obstacle == null) {
      obstacle = outcome;
      explain(share, outcome);
    }
  }

  private void explain(Share share, Outcome outcome) {
    if (ConflictSearch.isConflict(outcome)) {
      result.conflicts().begin(id, share);
    }
  }

  Callback<Outcome> timed(Share share, Consumer<Outcome> then, Consumer<CallFailure> failed) {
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

  /// Has the coordinator commit the transaction, with one command of the client's session.
  ///
  /// @param prepares the other groups of a [TwoPhaseCommit]
  void decide(List<PreparedGroup> prepares) {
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
                onSettled(outcome);
              }
            },
            result::onFailure);
    coordinator.authorize(
        caller, command, call, encoded -> coordinator.locks().propose(encoded, call));
  }

  /// Whether the policy of users and roles has changed. The number then stays open, because the
  /// node checks the call's rights again and repeats the call.
  boolean isRepeatedByNode() {
    return obstacle instanceof Outcome.Failed(var why) && why == Failure.POLICY_CHANGED;
  }

  /// Aborts a transaction on which this call has no votes pending, unless an earlier attempt has
  /// committed it.
  void abort() {
    if (isRepeatedByNode()) {
      result.onRefused(new Outcome.Failed(Failure.POLICY_CHANGED));
    } else {
      settle(this::onSettled, result::onFailure);
    }
  }

  void settle(Consumer<Outcome> then, Consumer<CallFailure> failed) {
    TransactionEnd.settle(
        caller, coordinator, id, acknowledged(), timed(shares.getFirst(), then, failed));
  }

  /// Releases reservations and the prepares of a two-phase commit, and answers the client.
  private void onSettled(Outcome outcome) {
    if (!TransactionEnd.isOpen(outcome)) {
      if (coordinator.store().transactions().holding(id) != null) {
        shares.getFirst().group.propose(new Finish(id, 0).command(), Callback.ignored());
      }
      if (!(outcome instanceof Outcome.Settled(Outcome.Done _, _))) {
        others()
            .forEach(each -> each.group.propose(ending(each.group.number()), Callback.ignored()));
      }
    }
    answer(outcome);
  }

  /// Answers the client with what its session has recorded.
  ///
  /// @param outcome the decision, which may stem from an earlier attempt, or the reason why there
  ///   is none
  void answer(Outcome outcome) {
    if (outcome instanceof Outcome.Settled(Outcome.Done(long revision, var sums, _), _)) {
      caller.audit().onChange(coordinator.name(), outcome.changedAt());
      apply(others(), this::ending, new TreeMap<>(Map.of(id.coordinator(), revision)), sums);
    } else {
      answerAborted(outcome);
    }
  }

  /// The command with which a group follows the session's decision. If the coordinator no longer
  /// keeps a commit, all groups have applied it, and the command only returns their revisions.
  private Command ending(int group) {
    var decision = coordinator.store().transactions().decision(id);
    return decision == null ? new Finish(id, 0).command() : decision.commandFor(group);
  }

  /// Has groups apply the committed transaction, and then answers the client.
  ///
  /// @param revisions those of the groups that have applied it already
  void apply(
      List<Share> groups, IntFunction<Command> ending, Map<Integer, Long> revisions, Bytes sums) {
    Countdown.forAll(
        groups,
        (share, done) -> apply(share, ending.apply(share.group.number()), revisions, done),
        () -> {
          if (lost == null) {
            result.onCommitted(revisions, sums);
          } else {
            result.onFailure(lost);
          }
        });
  }

  private void apply(Share share, Command ending, Map<Integer, Long> revisions, Runnable done) {
    Consumer<CallFailure> failed =
        why -> {
          lost = why;
          done.run();
        };
    Consumer<Outcome> then =
        outcome -> {
          if (outcome instanceof Outcome.Done(long written, var body, _)) {
            boolean hasChangedKeys =
                ending.type() == VoteCommands.END
                    ? Verdict.of(outcome) instanceof Verdict.Applied(_, boolean changed) && changed
                    : !body.isEmpty();
            caller.audit().onChange(share.group.name(), hasChangedKeys ? written : 0);
            revisions.put(share.group.number(), written);
            done.run();
          } else {
            failed.accept(CallFailure.UNKNOWN);
          }
        };
    share.group.propose(ending, timed(share, then, failed));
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
