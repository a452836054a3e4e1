package io.quorate.services.peers;

import io.quorate.node.Node;
import io.quorate.node.Questions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Asks this node, and all nodes that it reaches, one kind of question and collects the answers. A
/// survey wakes no group. An open link does not prove that a node is up, but an answer does.
///
/// @param <A> the answer of a node
public final class Survey<A> {
  /// The number of attempts within one survey to get a question answered, because a question may be
  /// lost.
  private static final int ATTEMPTS = 5;

  private final Node<?> node;
  private final Questions<A> questions;
  private final long timeoutNanos;
  private final List<Consumer<SortedMap<Long, A>>> sharing = new ArrayList<>();

  /// Creates a survey for one kind of question.
  ///
  /// @param questions the questions of the group `default`
  /// @param timeoutNanos how long one survey waits for answers at most
  public Survey(Node<?> node, Questions<A> questions, long timeoutNanos) {
    this.node = node;
    this.questions = questions;
    this.timeoutNanos = timeoutNanos;
  }

  /// Begins a new survey, so that all answers are newer than this call.
  ///
  /// @param isAsked selects which of the other nodes are asked
  /// @param then takes the answers by node
  public void ask(LongPredicate isAsked, Consumer<SortedMap<Long, A>> then) {
    ask(isAsked, ATTEMPTS, then);
  }

  /// Joins the shared survey that is under way, or begins one. A shared survey does not repeat lost
  /// questions, so that many clients who watch the cluster cause little traffic.
  public void share(Consumer<SortedMap<Long, A>> then) {
    sharing.add(then);
    if (sharing.size() == 1) {
      ask(
          _ -> true,
          1,
          answers -> {
            var callers = List.copyOf(sharing);
            sharing.clear();
            callers.forEach(caller -> caller.accept(answers));
          });
    }
  }

  private void ask(LongPredicate isAsked, int attempts, Consumer<SortedMap<Long, A>> then) {
    var replica = node.group().replica();
    var asked = new ArrayList<>(replica.era().members());
    asked.removeIf(each ->
        each.node() == node.id() || !node.isReachable(each.node()) || !isAsked.test(each.node()));
    asked.add(replica.id());
    questions.ask(node, questions.newNumber(), asked, timeoutNanos, attempts, then);
  }
}
