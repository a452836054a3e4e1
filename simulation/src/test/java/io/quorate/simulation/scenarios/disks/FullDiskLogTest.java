package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class FullDiskLogTest {
  @Test
  void diskThatIsFullAgainAndAgainIsLoggedOnceByEachNode() {
    var lines = new ArrayList<String>();
    var world =
        new SimulatedCluster(
                1,
                World.Settings.of(3, Raft.PROTOCOL),
                new SimulatedStores(),
                0,
                Trace.to(lines::add))
            .world;
    world.startAll();
    world.run(4 * SECOND);
    for (int i = 0; i < 3; i++) {
      var end = world.host(0).disk().crowd(1 << 20);
      world.run(2 * SECOND);
      end.run();
      world.run(2 * SECOND);
    }
    assertThat(lines).filteredOn(line -> line.contains(" is full (")).hasSize(3);
    assertThat(lines).noneMatch(line -> line.contains("is no longer full"));

    world.run(30 * SECOND);
    assertThat(lines).filteredOn(line -> line.contains("is no longer full")).hasSize(3);
  }
}
