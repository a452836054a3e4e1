package io.quorate.services.commit;

import io.quorate.node.Callback;
import io.quorate.node.Scheduler;
import io.quorate.services.etcd.GroupServices;
import io.quorate.services.groups.GroupKeeper;
import io.quorate.services.rpc.Caller;
import io.quorate.services.upkeep.GroupTasks;
import io.quorate.store.command.Command;
import io.quorate.store.command.TransactionCommands;
import io.quorate.store.commit.TransactionRecord.Committed;
import io.quorate.store.commit.TransactionRecord.Holding;
import io.quorate.store.commit.TransactionRecord.Participant;
import io.quorate.store.commit.TransactionRecord.Prepared;
import io.quorate.store.request.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Ends the transactions across groups whose node no longer drives them, and forgets decisions that
/// no group needs. The leader of each group does this for the group.
///
/// A node that joins or leaves may lead a group while it lacks the replica of a coordinator. The
/// followers then end the transactions of that coordinator.
public final class TransactionResolver {
  private static final long INTERVAL_NANOS = 500_000_000;

  /// A transaction that holds locks for this time is resolved, because its node may have died.
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final Scheduler node;
  private final GroupKeeper groups;
  private final GroupServices own;

  /// When this node first saw each transaction, or last tried to end it.
  private final Map<TransactionId, Long> since = new TreeMap<>();

  public TransactionResolver(Scheduler node, GroupKeeper groups, GroupServices own) {
    this.node = node;
    this.groups = groups;
    this.own = own;
  }

  public void addTo(GroupTasks tasks) {
    tasks.every(
        INTERVAL_NANOS,
        () -> !own.store().transactions().isIdle() && (own.group().isLeader() || groups.hasPlan()),
        this::check);
  }

  private void check() {
    var transactions = own.store().transactions();
    var present = new TreeSet<TransactionId>();
    for (var held : List.copyOf(transactions.holding())) {
      if (isInCharge(held.id())) {
        present.add(held.id());
        if (isOverdue(held.id())) {
          resolve(held);
        }
      }
    }
    List<Committed> decisions =
        own.group().isLeader() ? List.copyOf(transactions.decisions()) : List.of();
    decisions.forEach(each -> present.add(each.id()));
    since.keySet().retainAll(present);
    if (!decisions.isEmpty()) {
      follow(decisions);
    }
  }

  private boolean isInCharge(TransactionId id) {
    var leader = own.group().leadership().leader();
    return own.group().isLeader()
        || (leader != null && !groups.isSurelyOn(id.coordinator(), leader.node()));
  }

  private boolean isOverdue(TransactionId id) {
    long now = node.now();
    if (now - since.computeIfAbsent(id, key -> now) < PATIENCE_NANOS) {
      return false;
    }
    since.put(id, now);
    return true;
  }

  /// Follows the coordinator's decision. If it is deleted, it has decided nothing that counts.
  private void resolve(Holding held) {
    var id = held.id();
    groups.find(
        id.coordinator(),
        why -> {},
        coordinator -> {
          if (coordinator == null) {
            TransactionEnd.finish(own, id, 0, TransactionEnd.UNOBSERVED);
            return;
          }
          TransactionEnd.settle(
              Caller.NODE,
              coordinator,
              id,
              held.acknowledged(),
              Callback.of(
                  outcome -> {
                    if (!TransactionEnd.isOpen(outcome)) {
                      var decided = coordinator.store().transactions();
                      long position = decided.decidedPosition(id, own.number());
                      TransactionEnd.finish(own, id, position, TransactionEnd.UNOBSERVED);
                    }
                  },
                  _ -> {}));
        });
  }

  // Decisions

  /// Looks at all participants, then forgets the decisions that they have followed.
  private void follow(List<Committed> decisions) {
    var numbers = new TreeSet<Integer>();
    decisions.forEach(each -> each.participants().forEach(one -> numbers.add(one.group())));
    var states = new TreeMap<Integer, State>();
    for (int number : numbers) {
      look(
          number,
          state -> {
            states.put(number, state);
            if (states.size() == numbers.size()) {
              forget(decisions, states);
            }
          });
    }
  }

  /// A participant, as far as this node knows it after a barrier.
  private sealed interface State {
    record Open(GroupServices services) implements State {}

    record Deleted() implements State {}

    record Unknown() implements State {}
  }

  private void look(int number, Consumer<State> then) {
    groups.find(
        number,
        why -> then.accept(new State.Unknown()),
        services -> {
          if (services == null) {
            then.accept(new State.Deleted());
            return;
          }
          services
              .group()
              .barrier(
                  Callback.of(
                      _ -> then.accept(new State.Open(services)),
                      _ -> then.accept(new State.Unknown())));
        });
  }

  private void forget(List<Committed> decisions, Map<Integer, State> states) {
    var followed = new ArrayList<TransactionId>();
    for (var decision : decisions) {
      boolean isOverdue = isOverdue(decision.id());
      boolean isFollowed = true;
      for (var each : decision.participants()) {
        var state = states.getOrDefault(each.group(), new State.Unknown());
        isFollowed &= hasFollowed(decision.id(), each, state, isOverdue);
      }
      if (isFollowed) {
        followed.add(decision.id());
      }
    }
    if (!followed.isEmpty()) {
      var request = TransactionCommands.FORGET_CODEC.encode(followed);
      own.group()
          .propose(
              Command.of(Command.Type.TXN_FORGET, request).encode(), TransactionEnd.UNOBSERVED);
    }
  }

  /// A participant forgets a transaction when it ends. So it has followed the decision if it no
  /// longer holds the prepare that the decision names.
  private static boolean hasFollowed(
      TransactionId id, Participant participant, State state, boolean isOverdue) {
    return switch (state) {
      case State.Deleted _ -> true;
      case State.Unknown _ -> false;
      case State.Open(var services) -> {
        boolean isHeld =
            services.store().transactions().holding(id) instanceof Prepared held
                && held.position() == participant.position();
        if (isHeld && isOverdue) {
          TransactionEnd.finish(services, id, participant.position(), TransactionEnd.UNOBSERVED);
        }
        yield !isHeld;
      }
    };
  }
}
