package io.quorate.simulation.scenarios.transactions;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.core.CallError;
import io.quorate.client.core.View;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.clients.SimulatedClient;
import io.quorate.simulation.world.Draw;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests the queue of a client's commits against a cluster that answers one commit every 10 ms.
class CommitTurnsTest {
  private static final long SERVICE_NANOS = SECOND / 100;

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final SimulatedClient client =
      SimulatedClient.of(scenario.world, scenario.caller(), new Draw(1));
  private long busyUntil;
  private int committed;
  private int refused;
  private long latestAnswer;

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
