package io.quorate.services.commit;

import io.quorate.node.GroupTasks;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Step;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.commit.Ballot;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.commit.TransactionRecord.Committed;
import io.quorate.store.etcd.commit.TransactionRecord.Holding;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Ends the transactions across groups whose node no longer drives them, and forgets decisions that
/// no group needs. The leader of each group does this for the group.
public final class TransactionResolver {
  private static final long INTERVAL_NANOS = 500_000_000;

  /// A transaction that holds locks for this time is resolved, because its node may have died.
  static final long PATIENCE_NANOS = 2_000_000_000;

  private final Scheduler node;
  private final Participants participants;
  private final ServedGroup own;

  /// When this node first saw each transaction, or last tried to end it.
  private final Map<TransactionId, Long> since = new TreeMap<>();

  /// The attempts whose groups are being polled.
  private final Set<Attempt> polled = new TreeSet<>();

  public TransactionResolver(Scheduler node, Participants participants, ServedGroup own) {
    this.participants = participants;
    this.node = node;
    this.own = own;
  }

  public void addTo(GroupTasks tasks) {
    tasks.every(
        INTERVAL_NANOS,
        () -> !own.store().transactions().isIdle() && own.group().isLeader(),
        this::check);
    own.locks().onOwnAttempt(this::poll);
  }

  private void check() {
    if (!own.group().isLeader()) {
      since.clear();
      return;
    }
    var transactions = own.store().transactions();
    var present = new TreeSet<TransactionId>();
    for (var held : List.copyOf(transactions.holding())) {
      present.add(held.id());
      var ballot = held.ballot();
      boolean isOverdue = isOverdue(held.id());
      if (isOverdue && ballot != null) {
        poll(ballot);
      } else if (isOverdue) {
        resolve(held);
      }
    }
    var decisions = List.copyOf(transactions.decisions());
    decisions.forEach(each -> present.add(each.id()));
    since.keySet().retainAll(present);
    if (!decisions.isEmpty()) {
      follow(decisions);
    }
  }

  private boolean isOverdue(TransactionId id) {
    long now = node.now();
    if (now - since.computeIfAbsent(id, key -> now) < PATIENCE_NANOS) {
      return false;
    }
    since.put(id, now);
    return true;
  }

  private void poll(Ballot ballot) {
    if (polled.add(ballot.attempt())) {
      Resolution.end(participants, ballot, _ -> polled.remove(ballot.attempt()));
    }
  }

  /// Asks the coordinator for its decision on a reservation or a two-phase commit in this group,
  /// and applies that decision. If the coordinator is deleted, the transaction counts as aborted.
  private void resolve(Holding held) {
    var id = held.id();
    participants.find(
        id.coordinator(),
        () -> {},
        coordinator -> {
          if (coordinator == null) {
            finish(id, 0);
            return;
          }
          coordinator.take(
              new Step.Settle(id, held.acknowledged(), own.number()),
              Callback.of(
                  outcome -> {
                    if (outcome instanceof Outcome.Done decided) {
                      finish(id, decided.position());
                    }
                  },
                  _ -> {}));
        });
  }

  private void finish(TransactionId id, long position) {
    TransactionEnd.finish(new LocalParticipant(own), id, position, Callback.ignored());
  }

  // The methods below handle the decisions to commit that this group keeps.

  /// Asks the participants of the given commit decisions whether they have applied them, and then
  /// forgets the decisions that all their participants have applied.
  private void follow(List<Committed> decisions) {
    var byGroup = new TreeMap<Integer, List<Step.Decided>>();
    var followed = new LinkedHashSet<TransactionId>();
    for (var decision : decisions) {
      followed.add(decision.id());
      boolean isOverdue = isOverdue(decision.id());
      for (var each : decision.participants()) {
        if (each.group() != own.number()) {
          byGroup
              .computeIfAbsent(each.group(), _ -> new ArrayList<>())
              .add(new Step.Decided(decision.id(), each.position(), isOverdue));
        }
      }
    }
    Countdown.forAll(
        List.copyOf(byGroup.entrySet()),
        (group, done) ->
            findOpen(
                group.getKey(),
                group.getValue(),
                open -> {
                  open.forEach(each -> followed.remove(each.id()));
                  done.run();
                }),
        () -> forget(List.copyOf(followed)));
  }

  /// Asks a participant which of the given prepares it may still hold, and passes those to `then`.
  /// A participant that does not answer counts as holding all of them, and a deleted one as holding
  /// none.
  private void findOpen(
      int number, List<Step.Decided> prepares, Consumer<List<Step.Decided>> then) {
    Runnable silent = () -> then.accept(prepares);
    participants.find(
        number,
        silent,
        participant -> {
          if (participant == null) {
            then.accept(List.of());
          } else {
            participant.take(
                new Step.FindHeld(prepares),
                Callback.of(answer -> then.accept(heldOf(prepares, answer)), _ -> silent.run()));
          }
        });
  }

  private static List<Step.Decided> heldOf(List<Step.Decided> prepares, Outcome answer) {
    if (!(answer instanceof Outcome.Done(_, var isHeld, _))) {
      return prepares;
    }
    return IntStream.range(0, prepares.size())
        .filter(place -> isHeld.at(place) != 0)
        .mapToObj(prepares::get)
        .toList();
  }

  private void forget(List<TransactionId> followed) {
    if (!followed.isEmpty()) {
      var request = TransactionCommands.FORGET_CODEC.encode(followed);
      own.group()
          .propose(Command.of(TransactionCommands.FORGET, request).encode(), Callback.ignored());
    }
  }
}
