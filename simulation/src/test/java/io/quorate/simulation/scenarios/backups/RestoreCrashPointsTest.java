package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.world.GroupUpload;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/// Crashes nodes at the disk operations of a group's restore, and kills its command after each
/// step. The group must then be complete on all nodes, or gone without remains.
///
/// `-Dcrash.step=1` tries every operation. By default, only every few operations are tried.
@Tag("slow")
class RestoreCrashPointsTest {
  private static final String NAME = "restored";
  private static final int ALL_OTHERS = 2;
  private static final int FIRST_RESTORED = ChangeScenario.GROUP_B + 1;

  private static final class Run {
    final ChangeScenario scenario;
    final World world;
    private int calls;

    Run(Protocol protocol) {
      scenario = ChangeScenario.of(3, protocol);
      world = scenario.world;
      scenario.cluster.checker.allowDeletions(ChangeScenario.GROUP_B);
      world
          .timeline()
          .repeat(world.timeline().now(), Long.MAX_VALUE, () -> SECOND / 2, this::restart);
    }

    private void restart() {
      IntStream.rangeClosed(1, 3).forEach(site -> scenario.site(site).host.start());
    }

    /// The calls go to the nodes in turn.
    GroupUpload upload(int steps) {
      var upload =
          new GroupUpload(scenario.cluster, NAME, () -> scenario.site(1 + calls++ % 3), steps);
      upload.begin("");
      scenario.until("the command ends", upload::isOver);
      return upload;
    }

    private GroupDirectory directory() {
      return scenario.cluster.stores(GroupEntry.DEFAULT).getFirst().groups();
    }

    /// Checks all nodes, after the cluster has cancelled the unfinished restores.
    void verify(boolean isRestored) {
      world.noCrash();
      world.run(2 * SECOND);
      world.runUntil(() -> directory().restores().pending().isEmpty(), SECOND, 40 * SECOND);
      world.run(SECOND);
      var directory = directory();
      assertThat(directory.restores().pending()).isEmpty();
      assertThat(directory.named(NAME) != null).as("exists").isEqualTo(isRestored);
      for (int number = 1; number <= 3; number++) {
        var site = scenario.site(number);
        if (isRestored) {
          assertThat(scenario.calls.await(scenario.calls.readAll(site, NAME)))
              .matches(GroupUpload::isComplete, "complete");
        }
        for (int group = FIRST_RESTORED; group <= directory.lastNumber(); group++) {
          assertThat(scenario.cluster.machines.hasData(site.host, group))
              .as("node %s has data of group %s", number, group)
              .isEqualTo(directory.exists(group));
        }
      }
      scenario.verify();
    }
  }

  /// The second restore replaces the first one.
  @ParameterizedTest
  @Variants.OneProtocol
  void aRestoreFinishesAfterACrashAtAnyOperation(Protocol protocol) {
    var plain = new Run(protocol);
    long before = plain.world.operations();
    plain.upload(GroupUpload.STEPS);
    plain.upload(GroupUpload.STEPS);
    long operations = plain.world.operations() - before;
    long step = Long.getLong("crash.step", 23);

    for (long at = 1; at <= operations; at += step) {
      for (int others : List.of(0, ALL_OTHERS)) {
        var losses = SimulatedDisk.Loss.values();
        var loss = losses[(int) ((at + others) % losses.length)];
        var run = new Run(protocol);
        run.world.crashAt(run.world.operations() + at, others, loss);
        assertThatCode(
                () -> {
                  assertThat(run.upload(GroupUpload.STEPS).isRestored()).isTrue();
                  assertThat(run.upload(GroupUpload.STEPS).isRestored()).isTrue();
                  run.verify(true);
                })
            .as("operation %s, %s other nodes, %s", at, others, loss)
            .doesNotThrowAnyException();
      }
    }
  }

  /// One node or all nodes lose their power together with the command.
  @Test
  void aKilledCommandLeavesNothingUnlessItWasAnswered() {
    for (int steps = 1; steps <= GroupUpload.STEPS; steps++) {
      for (var crashed : List.of(List.of(1), List.of(2), List.of(3), List.of(1, 2, 3))) {
        var run = new Run(Raft.PROTOCOL);
        run.upload(steps);
        crashed.forEach(site -> run.scenario.site(site).host.crash(SimulatedDisk.Loss.EVERYTHING));
        run.verify(steps == GroupUpload.STEPS);
      }
    }
  }

  /// The new node begins from an image, which must record that the group is complete.
  @Test
  void aNodeThatJoinsLaterServesTheGroup() {
    var run = new Run(Raft.PROTOCOL);
    var scenario = run.scenario;
    run.upload(GroupUpload.STEPS);

    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(4), false));
    scenario.join(scenario.site(4));
    scenario.settle();

    assertThat(scenario.calls.await(scenario.calls.readAll(scenario.site(4), NAME)))
        .matches(GroupUpload::isComplete, "complete");
  }

  @Test
  void aKilledReplacementLeavesTheOldGroup() {
    var run = new Run(Raft.PROTOCOL);
    run.upload(GroupUpload.STEPS);
    run.upload(GroupUpload.STEPS - 1);

    run.verify(true);

    assertThat(run.directory().numberOf(NAME)).hasValue(FIRST_RESTORED);
  }
}
