package io.quorate.services.members;

import io.quorate.node.Node;
import io.quorate.node.PeerHealth.State;
import io.quorate.node.messages.NodeReport;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.peers.Survey;
import io.quorate.store.etcd.request.Outcome;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Collects the other nodes' reports of their state.
final class Reports {

  private final Node<Outcome> node;
  private final Survey<NodeReport> survey;
  private final Supplier<Collection<ServedGroup>> groups;
  private boolean isStopping;

  Reports(Node<Outcome> node, Supplier<Collection<ServedGroup>> groups) {
    this.node = node;
    this.groups = groups;
    this.survey =
        new Survey<>(node, node.group().questions().reports(), node.timing().electionNanos() / 2);
    node.group().questions().reports().answerWith((_, then) -> then.accept(report()));
  }

  /// Calls back within half an election timeout, with the reports of all nodes that are up, by id.
  void collect(Consumer<SortedMap<Long, NodeReport>> then) {
    var all = new TreeMap<Long, NodeReport>();
    for (var other : node.members().others(node.id())) {
      if (node.isReachable(other.id()) && !canReport(other.id())) {
        all.put(other.id(), NodeReport.NONE);
      }
    }
    survey.ask(
        this::canReport,
        answers -> {
          all.putAll(answers);
          then.accept(all);
        });
  }

  /// Sets whether the reports of this node say that it is about to stop.
  void announceStop(boolean isAnnounced) {
    isStopping = isAnnounced;
  }

  private boolean canReport(long other) {
    return node.group().replica().era().memberOn(other) != null;
  }

  private NodeReport report() {
    long current = node.groups().stream().filter(group -> group.replica().isCurrent()).count();
    long stored = 0;
    var sizes = new TreeMap<Integer, Long>();
    for (var group : groups.get()) {
      stored += group.store().disk().bytesOnDisk();
      sizes.put(group.number(), group.store().disk().bytesInUse());
    }
    var disk = node.diskStates().space();
    var space =
        new NodeReport.Space(
            disk.totalBytes(), disk.freeBytes(), disk.roomBytes(), sizes, node.table().shortages());
    var missingLinks =
        node.members().nodes().keySet().stream()
            .filter(other -> node.health().of(other).isWorseThan(State.SLOW))
            .toList();
    return new NodeReport(
        current, node.table().receivedBytes(), stored, space, isStopping, missingLinks);
  }
}
