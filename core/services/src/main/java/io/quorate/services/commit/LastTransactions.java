package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.RpcError;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Prepared;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.commit.Transactions;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Ends the open transactions of a group that has lost its quorum, as far as its surviving replica
/// knows them, before a recovery deletes that group. After the deletion, the group's decisions and
/// prepares would be void.
///
/// Each step follows only what groups have applied, so it does no harm if the group gets its quorum
/// back.
public final class LastTransactions {
  /// The remaining replicas of another group that has no quorum.
  ///
  /// @param here the replica on this node; null if this node has none
  /// @param elsewhere a forwarder to each of the replicas on other nodes
  public record Survivors(@Nullable ServedGroup here, List<Forwarder> elsewhere) {}

  private final ServedGroup own;
  private final GroupRegistry groups;
  private final Participants participants;
  private final IntFunction<@Nullable Survivors> lost;
  private final Map<TransactionId, Request.Txn> committed = new TreeMap<>();
  private @Nullable RpcError error;

  /// Prepares to end the open transactions of the group `own`.
  ///
  /// @param lost returns the surviving replicas of the group with a given number, or null if that
  ///   group has a quorum or is deleted
  public LastTransactions(
      ServedGroup own,
      GroupRegistry groups,
      Participants participants,
      IntFunction<@Nullable Survivors> lost) {
    this.own = own;
    this.groups = groups;
    this.participants = participants;
    this.lost = lost;
  }

  /// Delivers the group's commit decisions to their participants, and learns the decisions on the
  /// transactions that the group has prepared.
  ///
  /// @param transactions the transactions of the surviving replica
  /// @param then takes the writes of the prepared transactions that are committed
  public void end(
      Transactions transactions, Consumer<List<Request.Txn>> then, Consumer<RpcError> failed) {
    var steps = new ArrayList<Consumer<Runnable>>();
    for (var decision : transactions.decisions()) {
      if (decision.isByVotes()) {
        steps.add(done -> passToDefault(decision, done));
      } else {
        decision.participants().forEach(each -> steps.add(done -> deliver(decision, each, done)));
      }
    }
    for (var held : transactions.holding()) {
      if (held instanceof Prepared prepared) {
        var ballot = prepared.ballot();
        steps.add(
            ballot == null ? done -> settle(prepared, done) : done -> poll(prepared, ballot, done));
      }
    }
    Countdown.forAll(
        steps,
        Consumer::accept,
        () -> {
          if (error == null) {
            then.accept(List.copyOf(committed.values()));
          } else {
            failed.accept(error);
          }
        });
  }

  /// Has `default` keep a commit for the groups that have not applied it, which may have no quorum
  /// either.
  private void passToDefault(Committed decision, Runnable done) {
    int number = Node.DEFAULT_GROUP;
    participants.propose(number, decision.commandFor(number).encode(), step(number, _ -> {}, done));
  }

  /// Keeps the writes of a yes if the attempt has committed, or can be committed now. Otherwise the
  /// other groups abort it, once this group is deleted.
  private void poll(Prepared prepared, Ballot ballot, Runnable done) {
    Resolution.find(
        participants,
        ballot,
        number -> {
          var survivors = lost.apply(number);
          return survivors == null ? null : participantsOf(number, survivors);
        },
        result -> {
          if (result.commits()) {
            committed.put(prepared.id(), prepared.part().writes());
          }
          if (result.silent() == 0) {
            done.run();
          } else {
            onSilence(result.silent(), done);
          }
        });
  }

  /// Delivers the decision of a two-phase commit to a participant. The delivery fails if the
  /// participant has no quorum either, because the participant needs the decision for its own
  /// recovery and must be recovered first. A coordinator's name sorts before the names of its
  /// participants, so two groups never wait for each other.
  private void deliver(Committed decision, PreparedGroup prepared, Runnable done) {
    int number = prepared.group();
    if (lost.apply(number) != null) {
      error =
          RpcError.of(
              Failure.WRONG_STATE,
              "quorate: group %s has no quorum either, and may lack a transaction that group %s has committed: recover group %s first, or delete it by force"
                  .formatted(groups.nameOf(number), own.name(), groups.nameOf(number)));
      done.run();
      return;
    }
    inGroup(
        number,
        done,
        participant ->
            TransactionEnd.finish(
                participant, decision.id(), prepared.position(), step(number, _ -> {}, done)));
  }

  /// Learns the decision on a two-phase commit. If the coordinator has no quorum, a decision counts
  /// only if one of its survivors knows it.
  private void settle(Prepared prepared, Runnable done) {
    var id = prepared.id();
    int number = id.coordinator();
    Consumer<Outcome.Done> follow =
        decided -> {
          if (decided.position() == prepared.position()) {
            committed.put(id, prepared.part().writes());
          }
        };
    var survivors = lost.apply(number);
    if (survivors == null) {
      var settle = new Step.Settle(id, prepared.acknowledged(), own.number());
      inGroup(number, done, participant -> participant.take(settle, step(number, follow, done)));
    } else {
      Countdown.forAll(
          participantsOf(number, survivors),
          (participant, asked) ->
              participant.take(new Step.Recall(id, own.number()), step(number, follow, asked)),
          done);
    }
  }

  private List<Participant> participantsOf(int number, Survivors survivors) {
    var all = new ArrayList<Participant>();
    if (survivors.here != null) {
      all.add(new LocalParticipant(survivors.here));
    }
    survivors.elsewhere.forEach(
        way -> all.add(new RemoteParticipant(number, groups.nameOf(number), way)));
    return all;
  }

  /// Runs an action for a group, unless the group is deleted.
  private void inGroup(int number, Runnable done, Consumer<Participant> action) {
    participants.find(
        number,
        () -> onSilence(number, done),
        participant -> {
          if (participant == null) {
            done.run();
          } else {
            action.accept(participant);
          }
        });
  }

  private Callback<Outcome> step(int group, Consumer<Outcome.Done> answered, Runnable done) {
    return Callback.of(
        outcome -> {
          if (outcome instanceof Outcome.Done answer) {
            answered.accept(answer);
            done.run();
          } else {
            onSilence(group, done);
          }
        },
        _ -> onSilence(group, done));
  }

  private void onSilence(int group, Runnable done) {
    error =
        RpcError.of(
            Failure.UNFINISHED,
            "quorate: group %s shares a transaction with group %s, and has not ended it: see quorate status, and repeat the command"
                .formatted(groups.nameOf(group), own.name()));
    done.run();
  }
}
