package io.quorate.node;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// One kind of question that the replicas of a group ask each other. Each answer repeats the number
/// of its question. Questions and answers may be lost.
///
/// @param <A> the answer
public final class Questions<A> {
  /// The source of this node's answers to one kind of question.
  public interface Source<A> {
    /// Answers the question with the given number.
    ///
    /// @param then takes the answer, now or later, if there is one
    void answer(long number, Consumer<A> then);
  }

  private final class Round {
    final long number;
    final Consumer<SortedMap<Long, A>> then;
    final SortedMap<Long, A> answers = new TreeMap<>();

    /// The replicas that have not answered the question yet, by node.
    final Map<Long, ReplicaId> missing = new TreeMap<>();

    Round(long number, Consumer<SortedMap<Long, A>> then) {
      this.number = number;
      this.then = then;
    }
  }

  private final ReplicaId self;
  private final GroupMessage.Sender sender;
  private final LongFunction<GroupMessage> question;
  private final BiFunction<Long, A, GroupMessage> answer;
  private final Map<Long, Round> open = new TreeMap<>();
  private Source<A> source = (_, _) -> {};
  private long lastNumber;

  /// Creates the handler for one kind of question.
  ///
  /// @param incarnation the node's incarnation, so that answers to questions from before a restart
  ///   do not count
  Questions(
      ReplicaId self,
      long incarnation,
      GroupMessage.Sender sender,
      LongFunction<GroupMessage> question,
      BiFunction<Long, A, GroupMessage> answer) {
    this.self = self;
    this.lastNumber = incarnation << 32;
    this.sender = sender;
    this.question = question;
    this.answer = answer;
  }

  /// Sets the source of this node's answers. Until this call, the node does not answer.
  public void answerWith(Source<A> own) {
    source = own;
  }

  /// A number that no earlier question has had.
  public long newNumber() {
    return ++lastNumber;
  }

  /// Asks some replicas, which may include this one. Calls back once: when all have answered, when
  /// the time is up, or when another question with the same number is asked.
  ///
  /// @param attempts how often the question is sent within the time
  /// @param then takes the answers that have come, by node
  public void ask(
      Scheduler node,
      long number,
      Collection<ReplicaId> whom,
      long timeoutNanos,
      int attempts,
      Consumer<SortedMap<Long, A>> then) {
    var round = new Round(number, then);
    whom.forEach(replica -> round.missing.put(replica.node(), replica));
    var earlier = open.put(number, round);
    if (earlier != null) {
      earlier.then.accept(earlier.answers);
    }
    if (whom.contains(self)) {
      source.answer(number, own -> onAnswer(self, number, own));
    }
    send(node, round, timeoutNanos / attempts, attempts);
  }

  private void send(Scheduler node, Round round, long intervalNanos, int attemptsLeft) {
    if (!round.equals(open.get(round.number))) {
      return;
    } else if (round.missing.isEmpty() || attemptsLeft == 0) {
      finish(round);
      return;
    }
    for (var replica : round.missing.values()) {
      if (!replica.equals(self)) {
        sender.send(replica, question.apply(round.number));
      }
    }
    node.after(intervalNanos, () -> send(node, round, intervalNanos, attemptsLeft - 1));
  }

  private void finish(Round round) {
    open.remove(round.number);
    round.then.accept(round.answers);
  }

  void onQuestion(ReplicaId from, long number) {
    source.answer(number, own -> sender.send(from, answer.apply(number, own)));
  }

  void onAnswer(ReplicaId from, long number, A given) {
    var round = open.get(number);
    if (round != null && round.missing.remove(from.node()) != null) {
      round.answers.put(from.node(), given);
      if (round.missing.isEmpty()) {
        finish(round);
      }
    }
  }
}
