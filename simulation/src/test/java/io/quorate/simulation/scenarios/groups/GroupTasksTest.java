package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.node.GroupTasks;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupTasksTest {
  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;
  private boolean isNeeded = true;
  private int runs;

  @BeforeEach
  void runThreeTimes() {
    scenario.begin();
    var node = Scenario.nodeOf(world.host(0));
    world
        .host(0)
        .onLoop(
            () -> new GroupTasks(node, node.group()).every(SECOND, () -> isNeeded, () -> runs++));
    world.run(7 * SECOND / 2);
    assertThat(runs).isEqualTo(3);
  }

  @Test
  void taskEndsWithItsNeed() {
    isNeeded = false;
    world.run(5 * SECOND);
    assertThat(runs).isEqualTo(4);
  }

  @Test
  void taskEndsWithItsGroup() {
    world.host(0).onLoop(() -> Scenario.nodeOf(world.host(0)).group().stop());
    world.run(5 * SECOND);
    assertThat(runs).isEqualTo(3);
  }
}
