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
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Prepares a group for its forced deletion, or for its replacement by a restore. The group
/// suspends its transactions, and waits until no other group needs its votes or its decisions to
/// commit. Otherwise those groups would find it deleted, and abort transactions that have
/// committed.
///
/// If the group does not answer, this node delivers the decisions that its surviving replicas know,
/// and resolves the open votes of other groups with their help. The group then ends all the same,
/// because that is the last resort for a lost group.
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
  private final Consumer<List<TransactionId>> then;

  private final Map<TransactionId, Committed> recalled = new TreeMap<>();
  private final List<TransactionId> dropped = new ArrayList<>();
  private boolean isOver;
  private boolean hasDecisionsLeft;
  private boolean isUndelivered;

  /// Creates the preparation for the end of a group.
  ///
  /// @param command suspends the group, and fails while it keeps decisions
  /// @param reply is failed if another group has not carried out a decision
  /// @param then takes the transactions whose outcome only the lost group knew, and which the other
  ///   groups will drop
  public Suspension(
      Node<?> node,
      Participants participants,
      int group,
      Command command,
      Rpc.Reply reply,
      Consumer<List<TransactionId>> then) {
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
      then.accept(List.of());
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
    Countdown.forAll(
        survivors(),
        this::recall,
        () -> Countdown.forAll(List.copyOf(recalled.values()), this::deliver, this::resolveVotes));
  }

  /// The group on each node that is up. The steps fail on the nodes that have no replica of it.
  private List<Participant> survivors() {
    return node.members().nodes().keySet().stream()
        .filter(id -> id == node.id() || node.isReachable(id))
        .map(id -> participants.replicaOn(id, group))
        .toList();
  }

  private void recall(Participant survivor, Runnable done) {
    Callback<Outcome> call =
        Callback.of(
            outcome -> {
              if (outcome instanceof Outcome.Done answer) {
                remember(answer);
              }
              done.run();
            },
            _ -> done.run());
    survivor.take(new Step.RecallAll(), call);
  }

  private void remember(Outcome.Done answer) {
    try {
      DECISIONS.decode(answer.body()).forEach(each -> recalled.put(each.id(), (Committed) each));
    } catch (MalformedException e) {
      throw new InvariantException("a node has sent unreadable decisions: " + e.getMessage());
    }
  }

  /// A commit by votes goes to `default`, which answers the polls of the other groups in place of
  /// the deleted one.
  private void deliver(Committed decision, Runnable done) {
    Countdown.forAll(
        decision.isByVotes()
            ? List.of(Node.DEFAULT_GROUP)
            : decision.participants().stream().map(PreparedGroup::group).toList(),
        (to, sent) ->
            participants.proposeUnlessDeleted(
                to, decision.commandFor(to), () -> isUndelivered = true, sent),
        done);
  }

  private void resolveVotes() {
    if (isUndelivered) {
      reply.fail(Failure.TRANSACTIONS_LEFT);
      return;
    }
    var others = participants.allNumbers().stream().filter(each -> each != group).toList();
    participants.survey(
        others,
        reports -> {
          var open = new TreeMap<Attempt, Ballot>();
          reports.stream()
              .flatMap(each -> each.open().ballots().stream())
              .filter(each -> each.groups().contains(group))
              .forEach(each -> open.put(each.attempt(), each));
          Countdown.forAll(List.copyOf(open.values()), this::resolve, () -> then.accept(dropped));
        });
  }

  private void resolve(Ballot ballot, Runnable done) {
    Resolution.find(
        participants,
        ballot,
        number -> number == group ? survivors() : null,
        result -> {
          if (result.end() == null) {
            dropped.add(ballot.attempt().id());
            node.log(
                "transaction %s is dropped with the lost group, which alone knew its outcome"
                    .formatted(ballot.attempt().id()));
          }
          done.run();
        });
  }
}
