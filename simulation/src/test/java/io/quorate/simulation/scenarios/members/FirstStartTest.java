package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FirstStartTest {
  /// Two of three nodes have met, so none has taken part yet. Then one of them gets an empty data
  /// directory.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void directoryReplacedDuringTheFirstStartBlocksNoNode(Protocol protocol) {
    var world = Scenario.ofThree(protocol).world;
    var replaced = world.host(0);
    replaced.start();
    world.host(1).start();
    world.run(SECOND);
    replaced.crash(Loss.NOTHING);
    replaced.wipe();
    replaced.start();
    world.host(2).start();
    world.run(5 * SECOND);
    assertThat(world.leader()).isNotNull();
    assertThat(world.hosts())
        .allSatisfy(
            host -> assertThat(Scenario.nodeOf(host).group().replica().hasBegun()).isTrue());
  }
}
