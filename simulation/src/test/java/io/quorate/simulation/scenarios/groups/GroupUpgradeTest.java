package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.client.core.CallError;
import io.quorate.client.core.View;
import io.quorate.client.core.machine.Copy;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.machines.Digest;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.workloads.clients.SimulatedThread;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.etcd.commit.TransactionCommands;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests groups while one node has the feature level of version 0.2.0.
class GroupUpgradeTest extends GroupFixture {
  private static final long EARLIER_LEVEL = 3;

  GroupUpgradeTest() {
    super(Scenario.ofThree(Raft.PROTOCOL));
  }

  /// The last node is down for its upgrade.
  @BeforeEach
  @Override
  public void begin() {
    scenario.begin();
    var earlier = world.host(2);
    earlier.crash(SimulatedDisk.Loss.EVERYTHING);
    scenario.serve();
    world.run(3 * SECOND);
    var publication = new Publication(earlier.id(), "earlier", List.of(), "0.2.0", EARLIER_LEVEL);
    decide(0, DirectoryCommands.PUBLISH, Publication.CODEC.encode(publication));
    world.run(3 * SECOND);
    create(0, "orders", "paxos");
    put(0, "orders", "kept");
  }

  private long level() {
    return scenario.store(world.host(0), Scenario.FIRST_GROUP).featureLevel();
  }

  @Test
  void newGroupGetsTheLevelThatAllNodesSupport() {
    world.run(3 * SECOND);
    assertThat(level()).isEqualTo(EARLIER_LEVEL);
    delete(0, "orders");
    assertThat(list(0)).hasSize(1);
  }

  /// An earlier version would compact the machine's log.
  @Test
  void machinesWaitForTheUpgrade() {
    var client = scenario.client(List.of(world.host(0)));
    var failures = new ArrayList<CallError>();
    for (var group : List.of("orders", "new")) {
      var task = client.core().begin(View.DEFAULT.inGroup(group).within(2 * SECOND));
      var thread = new SimulatedThread(client, new Draw(1));
      Copy.begin(task, Digest.TYPE, thread, Copy.Settings.of("", "", why -> {}))
          .ready()
          .handle(done -> {}, failures::add);
    }
    world.run(3 * SECOND);

    assertThat(failures).hasSize(2).allMatch(why -> why.toString().contains("version 0.4.0"));
    assertThat(list(0)).hasSize(2);
  }

  @Test
  void upgradeDoesNotFinishAnOldDeletion() {
    decide(1, TransactionCommands.CLOSE, Bytes.EMPTY);
    restartAll();
    world.run(20 * SECOND);
    assertThat(level()).isEqualTo(FeatureLevel.UNDERSTOOD);
    assertThat(get(0, "orders")).isEqualTo("kept");

    delete(0, "orders");
    assertThat(list(0)).hasSize(1);
  }
}
