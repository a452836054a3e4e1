package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.messages.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuestionsTest implements Scheduler, GroupMessage.Sender {
  private static final ReplicaId SELF = new ReplicaId(1, 1);
  private static final ReplicaId SECOND = new ReplicaId(2, 1);
  private static final ReplicaId THIRD = new ReplicaId(3, 1);

  private final Timers timers = new Timers();
  private final List<ReplicaId> asked = new ArrayList<>();
  private final List<Map<Long, NodeReport>> results = new ArrayList<>();
  private final Questions<NodeReport> questions =
      new Questions<>(SELF, 1, this, GroupMessage.AskReport::new, GroupMessage.Report::new);
  private long now;

  private void ask(long number) {
    questions.answerWith((_, then) -> then.accept(NodeReport.NONE));
    questions.ask(this, number, List.of(SELF, SECOND, THIRD), 100, 2, results::add);
  }

  private void runUntil(long time) {
    now = time;
    timers.run(now);
  }

  @Test
  void lastAnswerEndsTheRoundOnce() {
    ask(7);
    questions.onAnswer(SECOND, 7, NodeReport.NONE);
    questions.onAnswer(SECOND, 7, NodeReport.NONE);
    questions.onAnswer(THIRD, 6, NodeReport.NONE);
    assertThat(results).isEmpty();
    questions.onAnswer(THIRD, 7, NodeReport.NONE);
    runUntil(50);
    runUntil(100);
    assertThat(results).hasSize(1);
    assertThat(results.getFirst()).containsOnlyKeys(1L, 2L, 3L);
    assertThat(asked).containsExactly(SECOND, THIRD);
  }

  @Test
  void silentReplicaIsAskedAgainUntilTheTimeIsUp() {
    ask(7);
    questions.onAnswer(SECOND, 7, NodeReport.NONE);
    runUntil(50);
    assertThat(asked).containsExactly(SECOND, THIRD, THIRD);
    runUntil(100);
    questions.onAnswer(THIRD, 7, NodeReport.NONE);
    assertThat(results).hasSize(1);
    assertThat(results.getFirst()).containsOnlyKeys(1L, 2L);
  }

  @Test
  void repeatedNumberEndsOnlyTheEarlierRound() {
    ask(7);
    runUntil(50);
    ask(7);
    runUntil(100);
    assertThat(results).hasSize(1);
    runUntil(150);
    assertThat(results).hasSize(2);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public Self.Timing timing() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    timers.schedule(now + delayNanos, action);
  }

  @Override
  public void log(String line) {}

  @Override
  public void send(ReplicaId to, GroupMessage message) {
    asked.add(to);
  }
}
