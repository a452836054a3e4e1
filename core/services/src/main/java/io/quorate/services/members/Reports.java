package io.quorate.services.members;

import io.quorate.base.FeatureLevel;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.NodeReport;
import io.quorate.services.etcd.GroupServices;
import io.quorate.store.request.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Asks the other nodes how they are. An open link does not prove that a node is up: it may hang.
final class Reports {
  /// A lost request is repeated this often within a round.
  private static final int ATTEMPTS = 5;

  private final Node<Outcome> node;
  private final Supplier<Collection<GroupServices>> groups;

  Reports(Node<Outcome> node, Supplier<Collection<GroupServices>> groups) {
    this.node = node;
    this.groups = groups;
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
    long stored = 0;
    var sizes = new TreeMap<Integer, Long>();
    for (var group : groups.get()) {
      stored += group.store().bytesOnDisk();
      sizes.put(group.number(), group.store().bytesInUse());
    }
    var disk = node.diskStates().space();
    var space =
        new NodeReport.Space(
            disk.totalBytes(), disk.freeBytes(), disk.roomBytes(), sizes, node.table().shortages());
    return new NodeReport(current, node.table().receivedBytes(), stored, space);
  }
}
