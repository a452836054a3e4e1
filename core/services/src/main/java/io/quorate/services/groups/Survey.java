package io.quorate.services.groups;

import io.quorate.node.Node;
import io.quorate.node.Questions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Asks all nodes one kind of question. This wakes no group.
///
/// @param <A> the answer of a node
final class Survey<A> {
  private final Node<?> node;
  private final Questions<A> questions;
  private final List<Consumer<Map<Long, A>>> waiting = new ArrayList<>();

  /// @param questions of the group `default`
  Survey(Node<?> node, Questions<A> questions) {
    this.node = node;
    this.questions = questions;
  }

  /// Calls back within half an election timeout. Callers at the same time share one round.
  ///
  /// @param then takes the answers by node. A node whose version lacks the question gives none
  void collect(Consumer<Map<Long, A>> then) {
    waiting.add(then);
    if (waiting.size() == 1) {
      var asked = new ArrayList<>(node.group().replica().era().members());
      asked.removeIf(each -> each.node() == node.id() || !node.isReachable(each.node()));
      asked.add(node.group().replica().id());
      long timeout = node.timing().electionNanos() / 2;
      questions.ask(node, questions.newNumber(), asked, timeout, 1, this::finish);
    }
  }

  private void finish(Map<Long, A> byNode) {
    var callers = List.copyOf(waiting);
    waiting.clear();
    callers.forEach(caller -> caller.accept(byNode));
  }
}
