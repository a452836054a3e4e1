package io.quorate.services.groups;

import io.quorate.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Asks the other nodes how far their replicas are. This wakes no group.
final class Positions {
  private final Node<?> node;
  private final List<Consumer<Map<Long, SortedMap<Long, Long>>>> waiting = new ArrayList<>();

  Positions(Node<?> node) {
    this.node = node;
    node.group().positions().answerWith((_, then) -> then.accept(own()));
  }

  /// Calls back within half an election timeout. Callers at the same time share one round.
  ///
  /// @param then takes the applied indexes by node and group, of all nodes that have answered
  void collect(Consumer<Map<Long, SortedMap<Long, Long>>> then) {
    waiting.add(then);
    if (waiting.size() == 1) {
      var asked = new ArrayList<>(node.group().replica().era().members());
      asked.removeIf(each -> each.node() == node.id() || !node.isReachable(each.node()));
      asked.add(node.group().replica().id());
      var questions = node.group().positions();
      long timeout = node.timing().electionNanos() / 2;
      questions.ask(node, questions.newNumber(), asked, timeout, 1, this::finish);
    }
  }

  private SortedMap<Long, Long> own() {
    var applied = new TreeMap<Long, Long>();
    node.groups().forEach(group -> applied.put((long) group.number(), group.replica().applied()));
    return applied;
  }

  private void finish(Map<Long, SortedMap<Long, Long>> byNode) {
    var callers = List.copyOf(waiting);
    waiting.clear();
    callers.forEach(caller -> caller.accept(byNode));
  }
}
