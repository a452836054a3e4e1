package io.quorate.node.members;

import io.quorate.base.FeatureLevel;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.NodeReport;
import io.quorate.store.request.Outcome;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Asks the other nodes how they are. An open link does not prove that a node is up: it may hang.
final class Reports implements Group.ReportHandler {
  /// A lost request is repeated this often within a round.
  private static final int ATTEMPTS = 5;

  private final class Round {
    final long number = ++lastNumber;
    final SortedMap<Long, NodeReport> reports = new TreeMap<>();
    final Map<Long, ReplicaId> missing = new TreeMap<>();
    final Consumer<SortedMap<Long, NodeReport>> then;

    Round(Consumer<SortedMap<Long, NodeReport>> then) {
      this.then = then;
    }
  }

  private final Node<Outcome> node;
  private final LongSupplier storedBytes;
  private final Map<Long, Round> rounds = new TreeMap<>();
  private long lastNumber;

  Reports(Node<Outcome> node, LongSupplier storedBytes) {
    this.node = node;
    this.storedBytes = storedBytes;
    this.lastNumber = node.incarnation() << 32;
    node.group().handleReports(this);
  }

  /// Calls back within half an election timeout, with the reports of all nodes that are up, by id.
  void collect(Consumer<SortedMap<Long, NodeReport>> then) {
    var round = new Round(then);
    round.reports.put(node.id(), report());
    for (var other : node.members().others(node.id())) {
      var replica = node.group().replica().era().memberOn(other.id());
      boolean isLinked = node.isReachable(other.id());
      if (isLinked && replica != null && node.supports(other.id(), FeatureLevel.CHANGES.number())) {
        round.missing.put(other.id(), replica);
      } else if (isLinked) {
        round.reports.put(other.id(), NodeReport.NONE);
      }
    }
    rounds.put(round.number, round);
    ask(round, ATTEMPTS);
  }

  private void ask(Round round, int attemptsLeft) {
    if (round.missing.isEmpty() || attemptsLeft == 0) {
      finish(round);
      return;
    }
    round.missing.values().forEach(replica -> node.group().askForReport(replica, round.number));
    node.after(node.timing().electionNanos() / 2 / ATTEMPTS, () -> ask(round, attemptsLeft - 1));
  }

  private void finish(Round round) {
    if (rounds.remove(round.number) != null) {
      round.then.accept(round.reports);
    }
  }

  @Override
  public NodeReport report() {
    long current = node.groups().stream().filter(group -> group.replica().isCurrent()).count();
    return new NodeReport(current, node.table().receivedBytes(), storedBytes.getAsLong());
  }

  @Override
  public void onReport(long from, long number, NodeReport report) {
    var round = rounds.get(number);
    if (round != null && round.missing.remove(from) != null) {
      round.reports.put(from, report);
      if (round.missing.isEmpty()) {
        finish(round);
      }
    }
  }
}
