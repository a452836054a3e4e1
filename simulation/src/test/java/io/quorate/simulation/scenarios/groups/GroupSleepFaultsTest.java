package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.consensus.Protocol;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.simulation.era.ClusterChecker;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Injects random faults into a group that sleeps most of the time. The clients of [Simulation]
/// rarely let a group sleep. `-Dsleep.seeds=N` runs more seeds.
class GroupSleepFaultsTest {
  static Stream<Arguments> runs() {
    return Scenario.protocols().stream()
        .flatMap(protocol ->
            LongStream.rangeClosed(1, Long.getLong("sleep.seeds", 4))
                .mapToObj(seed -> Arguments.of(protocol, seed)));
  }

  @ParameterizedTest
  @MethodSource("runs")
  void replicasAgreeAndSleepAfterFaultsWithoutARequest(Protocol protocol, long seed) {
    var settings = World.Settings.of(seed % 4 == 0 ? 5 : 3, protocol);
    var run = new Run(new Scenario(seed, settings, new ClusterChecker()), new Draw(seed));
    run.begin();
    run.create(0, "orders", protocol.name());
    run.world.focusOn(Node.DEFAULT_GROUP + 1);
    run.world.run(5 * SECOND);
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 6; i++) {
        run.disturb();
      }
      run.heal();
      run.assertSettles();
    }
  }

  private static final class Run extends GroupFixture {
    private final Draw draw;

    Run(Scenario scenario, Draw draw) {
      super(scenario);
      this.draw = draw;
    }

    private Group<Outcome> groupOf(SimulatedHost host) {
      return requireNonNull(world.groupOf(Scenario.nodeOf(host)));
    }

    void disturb() {
      var host = draw.pick(world.hosts());
      switch (draw.below(6)) {
        case 0 -> host.crash(SimulatedDisk.Loss.EVERYTHING);
        case 1 -> host.pause(draw.below(10 * SECOND));
        case 2 -> scenario.cutOff(host);
        case 3 -> world.network().cut(host.id(), draw.pick(world.hosts()).id());
        default -> heal();
      }
      var writer = draw.pick(world.hosts());
      if (writer.isUp() && draw.chance(0.4)) {
        writer.onLoop(() -> groupOf(writer).propose(Bytes.of(new byte[8]), Scenario.NOBODY_WAITS));
      }
      world.run(draw.below(10 * SECOND));
    }

    void heal() {
      world.hosts().forEach(scenario::reconnect);
      world.startAll();
      scenario.serve();
    }

    void assertSettles() {
      world.run(12 * SECOND); // longer than a pause
      var groups = world.hosts().stream().map(this::groupOf).toList();
      boolean sleeps =
          world.runUntil(
              () -> groups.stream().allMatch(each -> each.replica().isAsleep()),
              SECOND,
              30 * SECOND);
      assertThat(sleeps && world.areCaughtUp(world.hosts())).as(world::describe).isTrue();
      assertThat(groups.stream().map(Group::leadership).distinct()).as(world::describe).hasSize(1);
    }
  }
}
