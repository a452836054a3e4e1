package io.quorate.services.groups;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.LinkedHashSet;
import java.util.List;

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
      var needed = toForward(method, metadata, request);
      var rpc = needed.isEmpty() ? own : forwarder.unary(method.name(), needed);
      rpc.call(metadata, request, reply);
    };
  }

  private StreamRpc stream(ApiMethod<?> method, StreamRpc own) {
    return (metadata, responses) -> {
      var needed = toForward(method, metadata, Bytes.EMPTY);
      var rpc = needed.isEmpty() ? own : forwarder.stream(method.name(), needed.getFirst());
      return rpc.open(metadata, responses);
    };
  }

  /// The numbers of the groups that a call needs; empty if this node answers it.
  private List<Integer> toForward(ApiMethod<?> method, Rpc.Metadata metadata, Bytes request) {
    if (!groups.mayLackSome() || method.isAboutReplica() || node.outOfService() != null) {
      return List.of();
    }
    var numbers = new LinkedHashSet<Integer>();
    for (var name : new LinkedHashSet<>(method.neededGroups(metadata, request))) {
      groups.numberOf(name, metadata.caller()).ifPresent(numbers::add);
    }
    return numbers.stream().anyMatch(groups::lacks) ? List.copyOf(numbers) : List.of();
  }
}
