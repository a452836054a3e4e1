package io.quorate.services.recovery;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.node.Countdown;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Forwarder;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Finds out which nodes are up, and calls a chosen one.
final class OtherNodes {
  /// A method that only nodes can call. The answer lists the nodes that answer the called one.
  private static final String WHO_IS_UP = "node/WhoIsUp";

  /// A lost question is repeated this often within a round.
  private static final int ATTEMPTS = 5;

  private final Node<Outcome> node;
  private final Forwarder forwarder;

  OtherNodes(Node<Outcome> node, Forwarder forwarder) {
    this.node = node;
    this.forwarder = forwarder;
  }

  /// A forwarder that sends each call to one node, whether it votes or not.
  Forwarder only(long other) {
    return forwarder.only(other);
  }

  /// Also asks the others whom they reach, because this node may be cut off from a working group.
  void count(Consumer<Census> then) {
    askPositions(applied -> {
      var up = new TreeSet<>(applied.keySet());
      Countdown.forAll(
          up.stream().filter(each -> each != node.id()).toList(),
          (other, done) -> askWhoIsUp(other, up, done),
          () -> then.accept(new Census(up, applied)));
    });
  }

  private void askPositions(Consumer<SortedMap<Long, SortedMap<Long, Long>>> then) {
    var asked = new ArrayList<>(node.group().replica().era().members());
    asked.removeIf(each -> each.node() != node.id() && !node.isReachable(each.node()));
    var questions = node.group().positions();
    questions.ask(
        node, questions.newNumber(), asked, node.timing().electionNanos(), ATTEMPTS, then);
  }

  private void askWhoIsUp(long other, Set<Long> up, Runnable done) {
    Consumer<Bytes> answered =
        answer -> {
          try {
            up.addAll(new WireReader(answer).list(Long.BYTES, WireReader::u64));
          } catch (MalformedException e) {
            node.log("node %x has sent an unreadable list of nodes".formatted(other));
          }
          done.run();
        };
    only(other)
        .unary(WHO_IS_UP, Node.DEFAULT_GROUP)
        .call(Rpc.Metadata.NONE, Bytes.EMPTY, Rpc.Reply.of(answered, _ -> done.run()));
  }

  /// Adds the method for other nodes.
  void addTo(RpcMethods forNodes) {
    forNodes.unary().put(WHO_IS_UP, (_, _, reply) -> tellWhoIsUp(reply));
  }

  private void tellWhoIsUp(Rpc.Reply reply) {
    askPositions(applied -> {
      var answer = new WireWriter();
      answer.list(applied.keySet(), (each, out) -> out.u64(each));
      reply.complete(answer.toBytes());
    });
  }
}
