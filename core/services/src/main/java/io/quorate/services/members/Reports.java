package io.quorate.services.members;

import io.quorate.base.FeatureLevel;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.NodeReport;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Asks the other nodes how they are. An open link does not prove that a node is up: it may hang.
final class Reports {
  /// A lost request is repeated this often within a round.
  private static final int ATTEMPTS = 5;

  private final Node<Outcome> node;
  private final LongSupplier storedBytes;

  Reports(Node<Outcome> node, LongSupplier storedBytes) {
    this.node = node;
    this.storedBytes = storedBytes;
    node.group().reports().answerWith((_, then) -> then.accept(report()));
  }

  /// Calls back within half an election timeout, with the reports of all nodes that are up, by id.
  void collect(Consumer<SortedMap<Long, NodeReport>> then) {
    var all = new TreeMap<Long, NodeReport>();
    all.put(node.id(), report());
    var asked = new ArrayList<ReplicaId>();
    for (var other : node.members().others(node.id())) {
      var replica = node.group().replica().era().memberOn(other.id());
      boolean isLinked = node.isReachable(other.id());
      if (isLinked && replica != null && node.supports(other.id(), FeatureLevel.CHANGES.number())) {
        asked.add(replica);
      } else if (isLinked) {
        all.put(other.id(), NodeReport.NONE);
      }
    }
    var questions = node.group().reports();
    long timeout = node.timing().electionNanos() / 2;
    questions.ask(
        node,
        questions.newNumber(),
        asked,
        timeout,
        ATTEMPTS,
        answers -> {
          all.putAll(answers);
          then.accept(all);
        });
  }

  private NodeReport report() {
    long current = node.groups().stream().filter(group -> group.replica().isCurrent()).count();
    return new NodeReport(current, node.table().receivedBytes(), storedBytes.getAsLong());
  }
}
