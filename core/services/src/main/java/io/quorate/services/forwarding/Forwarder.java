package io.quorate.services.forwarding;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// Passes calls on to a node that has the replica of their group.
public final class Forwarder {
  private final Node<?> node;
  private final IntFunction<List<Long>> votersOf;
  private final IntFunction<List<Long>> learnersOf;
  private final ReplicaHints hints;

  /// The leader of each group, as a serving node has last named it.
  private final Map<Integer, Long> leaders = new TreeMap<>();

  private final Set<ForwardedStream> streams = new LinkedHashSet<>();
  private long forwarded;

  public Forwarder(Node<?> node, Replicas replicas, ReplicaHints hints) {
    this(node, hints, replicas::votersOf, replicas::learnersOf);
  }

  private Forwarder(
      Node<?> node,
      ReplicaHints hints,
      IntFunction<List<Long>> votersOf,
      IntFunction<List<Long>> learnersOf) {
    this.node = node;

    this.hints = hints;
    this.votersOf = votersOf;
    this.learnersOf = learnersOf;
  }

  /// Fails the forwarded streams that are open now with the given error.
  public void endStreams(RpcError why) {
    List.copyOf(streams).forEach(stream -> stream.end(why));
  }

  /// Returns a forwarder that sends every call to the given node, whether that node votes or not.
  public Forwarder only(long other) {
    return new Forwarder(node, hints, _ -> List.of(other), _ -> List.of());
  }

  /// The number of calls and streams that this node has begun to forward.
  public long forwarded() {
    return forwarded;
  }

  /// Returns a handler that forwards the calls of a unary method to a node with the group's
  /// replica.
  ///
  /// @param method the full name of a unary method
  /// @param group the number of the group whose replica the call needs
  public Rpc unary(String method, int group) {
    return (metadata, request, reply) -> {
      var open = new Message.Open(method, group, metadata, request);
      new ForwardedCall(attempts(open), reply).begin();
    };
  }

  /// Returns a handler that forwards the streams of a method to a node with the group's replica.
  ///
  /// @param method the full name of a streaming method
  public StreamRpc stream(String method, int group) {
    return (metadata, responses) -> {
      var open = new Message.Open(method, group, metadata, Bytes.EMPTY);
      var stream =
          new ForwardedStream(
              attempts(open), metadata.caller().charge(), responses, streams::remove);
      streams.add(stream);
      return stream.begin();
    };
  }

  private Attempts attempts(Message.Open open) {
    forwarded++;
    return new Attempts(node, votersOf, learnersOf, leaders, hints, open);
  }
}
