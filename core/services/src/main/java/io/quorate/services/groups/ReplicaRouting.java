package io.quorate.services.groups;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.OptionalInt;

/// Chooses the node that serves a call: this one, unless it lacks a replica that the call needs.
final class ReplicaRouting {
  private final Node<?> node;
  private final GroupKeeper groups;
  private final Forwarder forwarder;

  private ReplicaRouting(Node<?> node, GroupKeeper groups, Forwarder forwarder) {
    this.node = node;
    this.groups = groups;
    this.forwarder = forwarder;
  }

  /// @param own the methods as this node serves them itself
  static RpcMethods of(Node<?> node, RpcMethods own, GroupKeeper groups, Forwarder forwarder) {
    var routing = new ReplicaRouting(node, groups, forwarder);
    return own.map(ClientApi::named, routing::unary, routing::stream);
  }

  private Rpc unary(ApiMethod<?> method, Rpc own) {
    return (metadata, request, reply) -> {
      if (isLocal(method)) {
        own.call(metadata, request, reply);
        return;
      }
      Runnable route =
          () -> {
            var lacking = lacking(method, metadata, request);
            var rpc = lacking.isEmpty() ? own : forwarder.unary(method.name(), lacking.getAsInt());
            rpc.call(metadata, request, reply);
          };
      if (mayBeNew(method, metadata, request)) {
        groups.ofDefault().served().afterBarrier(reply, () -> groups.whenCurrent(route));
      } else {
        route.run();
      }
    };
  }

  /// A stream for a group that this node has not heard of fails, and its client tries again.
  private StreamRpc stream(ApiMethod<?> method, StreamRpc own) {
    return (metadata, responses) -> {
      var lacking = isLocal(method) ? OptionalInt.empty() : lacking(method, metadata, Bytes.EMPTY);
      var rpc = lacking.isEmpty() ? own : forwarder.stream(method.name(), lacking.getAsInt());
      return rpc.open(metadata, responses);
    };
  }

  private boolean isLocal(ApiMethod<?> method) {
    return !groups.mayLackSome() || !method.mayBeForwarded() || node.outOfService() != null;
  }

  /// Whether the call may concern a group that was created after this node's directory.
  private boolean mayBeNew(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    var number =
        method.neededGroup(
            metadata,
            request,
            name ->
                OptionalInt.of(groups.numberOf(name, metadata.caller()).orElse(Integer.MAX_VALUE)));
    return number.isPresent() && groups.isUnheardOf(number.getAsInt());
  }

  /// The group whose replica a call needs, if this node lacks it.
  private OptionalInt lacking(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    var number =
        method.neededGroup(metadata, request, name -> groups.numberOf(name, metadata.caller()));
    return number.isPresent() && groups.lacks(number.getAsInt()) ? number : OptionalInt.empty();
  }
}
