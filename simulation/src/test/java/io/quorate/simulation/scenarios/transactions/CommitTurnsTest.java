package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.PutRequest;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Promise;
import io.quorate.client.core.View;
import io.quorate.client.core.recipes.BufferedTransaction;
import io.quorate.client.core.recipes.Keys;
import io.quorate.client.core.recipes.TransactionRetries;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests the queues of a client's transactions.
class CommitTurnsTest extends ClientScenario {
  private static final long SERVICE_NANOS = SECOND / 100;

  private long busyUntil;
  private int committed;
  private int refused;
  private int attempts;
  private long latestAnswer;

  /// Commits at an imitated cluster that answers one commit every 10 ms.
  private void commit() {
    var task = client.core().begin(View.DEFAULT);
    task.group()
        .commits()
        .run(
            task,
            () -> {
              busyUntil = Math.max(busyUntil, task.now()) + SERVICE_NANOS;
              return task.sleep(busyUntil - task.now());
            })
        .handle(
            _ -> {
              committed++;
              latestAnswer = Math.max(latestAnswer, task.now() - task.deadline());
            },
            why -> refused += why.effect() == CallError.Effect.NONE ? 1 : 0);
  }

  private void overwrite(String key, TransactionRetries retries, BufferedTransaction attempt) {
    attempts++;
    var bytes = ByteString.copyFromUtf8(key);
    client
        .call(View.DEFAULT, task -> attempt.read(task, Keys.single(bytes), 0, false))
        .then(_ -> {
          attempt.put(View.DEFAULT_GROUP, PutRequest.newBuilder().setKey(bytes).build());
          return client.call(View.DEFAULT, attempt::commit);
        })
        .handle(
            isCommitted -> {
              if (isCommitted) {
                committed++;
              } else {
                client
                    .call(View.DEFAULT, task -> retries.afterConflict(task, attempt))
                    .handle(next -> overwrite(key, retries, next), _ -> refused++);
              }
            },
            _ -> refused++);
  }

  /// Attempts that read first and wait afterwards need 3,500 runs here.
  @Test
  void attemptsAfterAConflictWaitBeforeTheyRead() {
    for (int i = 0; i < 1_000; i++) {
      var retries = new TransactionRetries(View.DEFAULT, client.core().loop().nanos());
      overwrite("key" + i % 50, retries, retries.first());
    }
    scenario.world.run(11 * SECOND);
    assertThat(refused).isZero();
    assertThat(committed).isEqualTo(1_000);
    assertThat(attempts).isLessThan(3_000);
  }

  @Test
  void commitIsRefusedIfRecentOnesTookLongerThanItsRemainingTime() {
    var slow = client.core().begin(View.DEFAULT);
    var turns = slow.group().commits();
    turns.runAtOnce(slow, () -> slow.sleep(2 * SECOND));
    scenario.world.run(3 * SECOND);
    Runnable withTwoSecondsLeft =
        () -> {
          var task = client.core().begin(View.DEFAULT);
          turns
              .runAtOnce(task.until(task.now() + 2 * SECOND), Promise::done)
              .handle(_ -> committed++, _ -> refused++);
        };

    withTwoSecondsLeft.run();
    assertThat(refused).isOne();

    scenario.world.run(10 * SECOND);
    withTwoSecondsLeft.run();
    assertThat(committed).isOne();
  }

  @Test
  void commitsBeyondTheCapacityAreRefusedInsteadOfAnsweredLate() {
    IntStream.range(0, 2_000).forEach(_ -> commit());
    scenario.world.run(30 * SECOND);
    assertThat(committed).isGreaterThan(650);
    assertThat(committed + refused).isEqualTo(2_000);
    assertThat(latestAnswer)
        .as("the longest time by which an answer has missed its deadline")
        .isZero();
  }
}
