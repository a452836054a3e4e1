package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Codec;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Prepares a group for its forced deletion, or for its replacement by a restore. The group
/// suspends its transactions, and waits until the other groups have carried out its decisions to
/// commit. Otherwise those groups would find their coordinator deleted, and abort transactions that
/// it has committed.
///
/// If the group does not answer, this node delivers the decisions that its surviving replicas know.
/// The group then ends all the same, because that is the last resort for a lost group.
public final class Suspension {
  /// The number of election timeouts within which a group with a quorum answers and settles its
  /// decisions.
  public static final int PATIENCE = 4;

  /// The codec of the answer to [Step.RecallAll].
  static final Codec<List<TransactionRecord>> DECISIONS = TransactionRecord.CODEC.list(1);

  private static final long RETRY_NANOS = 200_000_000;

  private final Node<?> node;
  private final Participants participants;
  private final int group;
  private final Command command;
  private final Rpc.Reply reply;
  private final Runnable then;

  private final Map<TransactionId, Committed> recalled = new TreeMap<>();
  private boolean isOver;
  private boolean hasDecisionsLeft;
  private boolean isUndelivered;

  /// Creates the preparation for the end of a group.
  ///
  /// @param command suspends the group, and fails while it keeps decisions
  /// @param reply is failed if another group has not carried out a decision
  public Suspension(
      Node<?> node,
      Participants participants,
      int group,
      Command command,
      Rpc.Reply reply,
      Runnable then) {
    this.node = node;
    this.participants = participants;
    this.group = group;
    this.command = command;
    this.reply = reply;
    this.then = then;
  }

  public void begin() {
    node.after(PATIENCE * node.timing().electionNanos(), this::giveUp);
    suspend();
  }

  private void suspend() {
    if (!isOver) {
      participants.propose(
          group,
          command.encode(),
          Callback.of(this::onOutcome, _ -> node.after(RETRY_NANOS, this::suspend)));
    }
  }

  private void onOutcome(Outcome outcome) {
    if (!(outcome instanceof Outcome.Done) && !isOver && reply.isCancelled()) {
      // A late suspension would block the next attempt of the client.
      isOver = true;
      reply.fail(Failure.TRANSACTIONS_LEFT);
    } else if (!(outcome instanceof Outcome.Done)) {
      hasDecisionsLeft |= outcome.equals(new Outcome.Failed(Failure.TRANSACTIONS_LEFT));
      node.after(RETRY_NANOS, this::suspend);
    } else if (!isOver) {
      isOver = true;
      then.run();
    }
  }

  private void giveUp() {
    if (isOver) {
      return;
    }
    isOver = true;
    if (hasDecisionsLeft) {
      reply.fail(Failure.TRANSACTIONS_LEFT);
      return;
    }
    var up =
        node.members().nodes().keySet().stream()
            .filter(id -> id == node.id() || node.isReachable(id))
            .toList();
    Countdown.forAll(
        up,
        this::recall,
        () -> Countdown.forAll(List.copyOf(recalled.values()), this::deliver, this::end));
  }

  private void recall(long survivor, Runnable done) {
    Callback<Outcome> call =
        Callback.of(
            outcome -> {
              if (outcome instanceof Outcome.Done answer) {
                remember(answer);
              }
              done.run();
            },
            _ -> done.run());
    participants.replicaOn(survivor, group).take(new Step.RecallAll(), call);
  }

  private void remember(Outcome.Done answer) {
    try {
      DECISIONS.decode(answer.body()).forEach(each -> recalled.put(each.id(), (Committed) each));
    } catch (MalformedException e) {
      throw new InvariantException("a node has sent unreadable decisions: " + e.getMessage());
    }
  }

  private void deliver(Committed decision, Runnable done) {
    Countdown.forAll(
        decision.participants(), (each, sent) -> deliver(decision.id(), each, sent), done);
  }

  private void deliver(TransactionId id, PreparedGroup prepared, Runnable done) {
    Runnable silent =
        () -> {
          isUndelivered = true;
          done.run();
        };
    participants.find(
        prepared.group(),
        silent,
        participant -> {
          if (participant == null) {
            done.run();
          } else {
            TransactionEnd.finish(
                participant,
                id,
                prepared.position(),
                Callback.of(
                    outcome -> (outcome instanceof Outcome.Done ? done : silent).run(),
                    _ -> silent.run()));
          }
        });
  }

  private void end() {
    if (isUndelivered) {
      reply.fail(Failure.TRANSACTIONS_LEFT);
    } else {
      then.run();
    }
  }
}
