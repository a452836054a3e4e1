package io.quorate.services.recovery;

import io.quorate.base.Bytes;
import io.quorate.node.Node;
import io.quorate.node.messages.NodeProgress;
import io.quorate.node.requests.Countdown;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.peers.NodeApi;
import io.quorate.services.peers.Survey;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Finds out which nodes are up, and calls a chosen one.
final class OtherNodes {

  private final Node<Outcome> node;
  private final Forwarder forwarder;
  private final Survey<NodeProgress> positions;

  OtherNodes(Node<Outcome> node, Forwarder forwarder) {
    this.node = node;
    this.forwarder = forwarder;
    this.positions =
        new Survey<>(node, node.group().questions().positions(), node.timing().electionNanos());
  }

  /// A forwarder that sends each call to one node, whether it votes or not.
  Forwarder only(long other) {
    return forwarder.only(other);
  }

  /// Finds out which nodes are up. The other nodes are also asked which nodes they reach, because
  /// this node may be cut off from a working group.
  void count(Consumer<Census> then) {
    positions.ask(
        _ -> true,
        byNode -> {
          var up = new TreeSet<>(byNode.keySet());
          var applied = new TreeMap<Long, SortedMap<Long, Long>>();
          byNode.forEach((id, progress) -> applied.put(id, progress.applied()));
          Countdown.forAll(
              up.stream().filter(each -> each != node.id()).toList(),
              (other, done) -> askWhoIsUp(other, up, done),
              () -> then.accept(new Census(up, applied)));
        });
  }

  private void askWhoIsUp(long other, Set<Long> up, Runnable done) {
    NodeApi.WHO_IS_UP.call(
        only(other),
        Node.DEFAULT_GROUP,
        Bytes.EMPTY,
        _ -> done.run(),
        nodes -> {
          up.addAll(nodes);
          done.run();
        });
  }

  /// Registers the method with which other nodes ask this node which nodes it reaches.
  void addTo(RpcMethods forNodes) {
    NodeApi.WHO_IS_UP.offer(
        forNodes,
        (_, _, then) ->
            positions.ask(_ -> true, byNode -> then.accept(List.copyOf(byNode.keySet()))));
  }
}
