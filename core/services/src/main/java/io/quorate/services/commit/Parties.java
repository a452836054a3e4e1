package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.node.Callback;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.groups.Whereabouts;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.Step;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.request.Outcome;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reaches any group for the steps of transactions, and takes the steps that other nodes send.
public final class Parties {
  private final GroupRegistry groups;
  private final Forwarder forwarder;

  public Parties(GroupRegistry groups, Forwarder forwarder) {
    this.groups = groups;
    this.forwarder = forwarder;
  }

  /// Proposes an encoded command in a group of which this node has no replica.
  public void proposeElsewhere(int number, Bytes command, Callback<Outcome> call) {
    remote(number).take(new Step.Propose(command), call);
  }

  private Party remote(int number) {
    return new RemoteParty(number, groups.nameOf(number), forwarder);
  }

  /// A group by its name; null if this node knows none, or is still loading it.
  @Nullable Party named(String name, BooleanSupplier isAbandoned) {
    var number = groups.numberOf(name);
    if (number.isEmpty()) {
      return null;
    }
    return switch (groups.locate(number.getAsInt())) {
      case Whereabouts.Here(var here) -> new LocalParty(here, isAbandoned);
      case Whereabouts.Elsewhere _ -> remote(number.getAsInt());
      case Whereabouts.Loading _, Whereabouts.Deleted _, Whereabouts.NotYetKnown _ -> null;
    };
  }

  /// Finds a group that exists or existed.
  ///
  /// @param then takes null if the group is deleted
  void find(int number, Runnable failed, Consumer<@Nullable Party> then) {
    if (groups.isElsewhere(number)) {
      then.accept(remote(number));
    } else {
      groups.find(
          number,
          _ -> failed.run(),
          here -> then.accept(here == null ? null : new LocalParty(here)));
    }
  }

  /// Adds the methods for other nodes.
  public void addTo(RpcMethods forNodes) {
    NodeApi.STEP.offer(
        forNodes,
        (request, reply, then) ->
            serve(
                request.group(),
                reply,
                party -> take(party, request.step(), ServedGroup.replyTo(reply, then))));
    NodeApi.INSPECT.offer(
        forNodes,
        (request, reply, then) ->
            serve(
                request.group(),
                reply,
                party -> party.inspect(request.id(), request.part(), reply, then)));
  }

  private void serve(int number, Rpc.Reply reply, Consumer<LocalParty> then) {
    var here = groups.numbered(number);
    if (here == null) {
      reply.fail(Failure.NO_REPLICA);
    } else {
      then.accept(new LocalParty(here, reply::isCancelled));
    }
  }

  /// The command may carry the rights of a user, and a new group may not support them yet.
  private static void take(LocalParty party, Step step, Callback<Outcome> call) {
    party
        .group()
        .served()
        .whenSupported(
            FeatureLevel.USERS, Failure.NO_USERS_YET, call, () -> party.take(step, call));
  }
}
