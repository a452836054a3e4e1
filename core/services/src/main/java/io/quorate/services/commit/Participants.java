package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives access to any group as a [Participant] of transactions, and executes the transaction steps
/// that other nodes send to this node.
public final class Participants {
  private final GroupRegistry groups;
  private final Forwarder forwarder;

  public Participants(GroupRegistry groups, Forwarder forwarder) {
    this.groups = groups;
    this.forwarder = forwarder;
  }

  /// Proposes an encoded command in a group of which this node has no replica.
  public void proposeElsewhere(int number, Bytes command, Callback<Outcome> call) {
    remote(number).take(new Step.Propose(command), call);
  }

  /// Proposes an encoded command in any group.
  public void propose(int number, Bytes command, Callback<Outcome> call) {
    var participant =
        groups.locate(number) instanceof GroupLocation.Here(var here)
            ? new LocalParticipant(here)
            : remote(number);
    participant.take(new Step.Propose(command), call);
  }

  /// Proposes a command in a group that may be deleted.
  ///
  /// @param failed runs before `done` if the group exists, and may not have applied the command
  void proposeUnlessDeleted(int number, Command command, Runnable failed, Runnable done) {
    Runnable silent =
        () -> {
          failed.run();
          done.run();
        };
    find(
        number,
        silent,
        participant -> {
          if (participant == null) {
            done.run();
          } else {
            participant.propose(
                command,
                Callback.of(
                    outcome -> (outcome instanceof Outcome.Done ? done : silent).run(),
                    _ -> silent.run()));
          }
        });
  }

  /// The numbers of all groups, including those without a replica on this node.
  List<Integer> allNumbers() {
    var numbers = new TreeSet<Integer>();
    groups.all().forEach(group -> numbers.add(group.number()));
    groups.unserved().forEach(entry -> numbers.add(entry.number()));
    return List.copyOf(numbers);
  }

  /// The open transactions that one group has reported.
  record Report(Participant group, OpenTransactions open) {}

  /// Asks groups for their open transactions.
  ///
  /// @param then takes the answers in the order of the groups. A group is missing if none of its
  ///   replicas has answered
  void survey(List<Integer> numbers, Consumer<Collection<Report>> then) {
    var reports = new TreeMap<Integer, Report>();
    Countdown.forAll(
        numbers,
        (number, done) -> ask(number, report -> reports.put(number, report), done),
        () -> then.accept(reports.values()));
  }

  private void ask(int number, Consumer<Report> answered, Runnable done) {
    var participant = named(groups.nameOf(number), () -> false);
    if (participant == null) {
      done.run();
      return;
    }
    Consumer<Outcome> read =
        outcome -> {
          if (outcome instanceof Outcome.Done(_, var body, _)) {
            answered.accept(new Report(participant, OpenTransactions.decode(body)));
          }
          done.run();
        };
    participant.take(new Step.ListOpen(), Callback.of(read, _ -> done.run()));
  }

  /// Returns the replica of a group on one node. Its steps fail if that node has none.
  Participant replicaOn(long node, int number) {
    var here = groups.numbered(number);
    return here != null && node == here.node().id()
        ? new LocalParticipant(here)
        : new RemoteParticipant(number, groups.nameOf(number), forwarder.only(node));
  }

  private Participant remote(int number) {
    return new RemoteParticipant(number, groups.nameOf(number), forwarder);
  }

  /// Returns the participant for the group with the given name; null if this node knows no such
  /// group, or is still loading it.
  @Nullable Participant named(String name, BooleanSupplier isAbandoned) {
    var number = groups.numberOf(name);
    if (number.isEmpty()) {
      return null;
    }
    return switch (groups.locate(number.getAsInt())) {
      case GroupLocation.Here(var here) -> new LocalParticipant(here, isAbandoned);
      case GroupLocation.Elsewhere _ -> remote(number.getAsInt());
      case GroupLocation.Loading _, GroupLocation.Deleted _, GroupLocation.NotYetKnown _ -> null;
    };
  }

  /// Finds a group that exists or existed.
  ///
  /// @param then takes null if the group is deleted
  void find(int number, Runnable failed, Consumer<@Nullable Participant> then) {
    if (groups.isElsewhere(number)) {
      then.accept(remote(number));
    } else {
      groups.find(
          number,
          _ -> failed.run(),
          here -> then.accept(here == null ? null : new LocalParticipant(here)));
    }
  }

  /// Registers the methods with which other nodes execute transaction steps on this node.
  public void addTo(RpcMethods forNodes) {
    NodeApi.STEP.offer(
        forNodes,
        (request, reply, then) ->
            serve(
                request.group(),
                reply,
                participant -> participant.take(request.step(), ServedGroup.replyTo(reply, then))));
    NodeApi.INSPECT.offer(
        forNodes,
        (request, reply, then) ->
            serve(
                request.group(),
                reply,
                participant -> participant.inspect(request.id(), request.part(), reply, then)));
  }

  private void serve(int number, Rpc.Reply reply, Consumer<LocalParticipant> then) {
    var here = groups.numbered(number);
    if (here == null) {
      reply.fail(Failure.NO_REPLICA);
    } else {
      then.accept(new LocalParticipant(here, reply::isCancelled));
    }
  }
}
