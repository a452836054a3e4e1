package io.quorate.services.routing;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.IntConsumer;

/// Chooses the node that serves a call: this one, unless the call needs a replica that this node
/// lacks or that is unavailable here.
public final class ReplicaRouting {
  /// The group number that stands for a name that this node does not know. No real group has this
  /// number.
  private static final int UNKNOWN = Integer.MAX_VALUE;

  private final Node<?> node;
  private final GroupRegistry groups;
  private final Forwarder forwarder;

  private ReplicaRouting(Node<?> node, GroupRegistry groups, Forwarder forwarder) {
    this.node = node;
    this.groups = groups;
    this.forwarder = forwarder;
  }

  /// Returns methods that serve each call on this node, or forward it to a node with the needed
  /// replica.
  ///
  /// @param own the methods as this node serves them itself
  public static RpcMethods of(
      Node<?> node,
      RpcMethods own,
      GroupRegistry groups,
      Forwarder forwarder,
      Function<String, ApiMethod<?>> declared) {
    var routing = new ReplicaRouting(node, groups, forwarder);
    return own.map(declared, routing::unary, routing::stream);
  }

  private Rpc unary(ApiMethod<?> method, Rpc own) {
    return (metadata, request, reply) -> {
      if (isLocal(method, metadata)) {
        own.call(metadata, request, reply);
        return;
      }
      IntConsumer route =
          number -> {
            var rpc = groups.isElsewhere(number) ? forwarder.unary(method.name(), number) : own;
            rpc.call(metadata, request, reply);
          };
      int number = neededGroup(method, metadata, request);
      if (groups.locate(number) instanceof GroupLocation.NotYetKnown) {
        Runnable again = () -> route.accept(neededGroup(method, metadata, request));
        groups.ofDefault().afterBarrier(reply, () -> groups.whenCurrent(again));
      } else {
        route.accept(number);
      }
    };
  }

  /// Routes a stream. A stream for a group that this node has not heard of fails, and its client
  /// tries again.
  private StreamRpc stream(ApiMethod<?> method, StreamRpc own) {
    return (metadata, responses) -> {
      int number =
          isLocal(method, metadata)
              ? Node.DEFAULT_GROUP
              : neededGroup(method, metadata, Bytes.EMPTY);
      var rpc = groups.isElsewhere(number) ? forwarder.stream(method.name(), number) : own;
      return rpc.open(metadata, responses);
    };
  }

  private boolean isLocal(ApiMethod<?> method, Rpc.Metadata metadata) {
    return !groups.mayLackSome() || !method.mayBeForwarded(metadata) || node.outOfService() != null;
  }

  /// Returns the number of the group whose replica a call needs. If the call needs none, returns
  /// `default`, which each node has.
  private int neededGroup(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    return method
        .neededGroup(
            metadata,
            request,
            name -> OptionalInt.of(groups.numberOf(name, metadata.caller()).orElse(UNKNOWN)))
        .orElse(Node.DEFAULT_GROUP);
  }
}
