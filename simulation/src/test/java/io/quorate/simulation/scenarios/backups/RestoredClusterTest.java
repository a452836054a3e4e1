package io.quorate.simulation.scenarios.backups;

import static io.quorate.simulation.scenarios.fixtures.RestoreFixture.KEY;
import static io.quorate.simulation.scenarios.fixtures.RestoreFixture.put;
import static io.quorate.simulation.scenarios.fixtures.RestoreFixture.restore;
import static io.quorate.simulation.scenarios.fixtures.RestoreFixture.snapshot;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.base.MalformedException;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.PendingCall;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Starts a cluster from the snapshots of two groups.
class RestoredClusterTest {
  private static final String ORDERS = "orders";

  private final Scenario scenario = Scenario.ofThree(Raft.PROTOCOL);
  private final World world = scenario.world;

  @BeforeEach
  void restoreBothGroups() throws MalformedException {
    var old = Scenario.ofThree(Raft.PROTOCOL);
    old.begin();
    old.serve();
    old.world.run(SECOND); // until all nodes support groups
    var create = CreateGroupRequest.newBuilder().setName(ORDERS).setProtocol("paxos").build();
    var created =
        PendingCall.of(
            old, old.leader(), "quorate.v1.Groups/Create", create, CreateGroupResponse.parser());
    old.until(created::isAnswered, 20 * SECOND);
    put(old, old.leader(), GroupEntry.DEFAULT, "a");
    put(old, old.leader(), ORDERS, "b");
    var ofDefault = snapshot(old, Node.DEFAULT_GROUP);
    var ofOrders = snapshot(old, Scenario.FIRST_GROUP);
    for (var host : world.hosts()) {
      var other =
          restore(ofOrders, scenario.storage(host, Scenario.FIRST_GROUP), GroupDirectory.EMPTY);
      var entry = old.store(old.leader()).groups().groups().getFirst();
      var era = entry.firstEra().withOrigin(other.origin());
      var groups =
          new GroupDirectory(
              entry.number(), List.of(new GroupEntry(entry.number(), entry.name(), era)));
      restore(ofDefault, scenario.storage(host, Node.DEFAULT_GROUP), groups);
    }
  }

  private String get(SimulatedHost host, String group) {
    var request = RangeRequest.newBuilder().setKey(KEY).build();
    var metadata = new Rpc.Metadata(false, null, null, group);
    var call =
        PendingCall.of(
            scenario, host, "etcdserverpb.KV/Range", metadata, request, RangeResponse.parser());
    scenario.until(call::isAnswered, 20 * SECOND);
    return call.response().getKvs(0).getValue().toStringUtf8();
  }

  @Test
  void allGroupsHaveTheirDataOnEachNode() {
    scenario.begin();
    scenario.serve();
    for (int round = 0; round < 2; round++) {
      for (var host : world.hosts()) {
        assertThat(get(host, GroupEntry.DEFAULT)).isEqualTo("a");
        assertThat(get(host, ORDERS)).isEqualTo("b");
      }
      world.hosts().forEach(host -> host.crash(Loss.EVERYTHING));
      scenario.begin();
      scenario.serve();
    }
  }

  @Test
  void groupWithoutItsDataIsDamaged() {
    var storage = scenario.storage(world.host(0), Scenario.FIRST_GROUP);
    var engine = storage.open("1");
    storage.delete("1");
    engine.sync();
    world.host(0).start();
    world.run(SECOND);
    assertThat(world.host(0).failure())
        .contains("groups/1 does not belong", "began with snapshot 0 ");
  }

  /// A node opens no further group before it is admitted. Otherwise a group could vote on a disk
  /// that is replaced before the cluster has begun.
  @Test
  void noGroupBeginsBeforeTheNodeIsAdmitted() {
    var first = world.host(0);
    first.start();
    world.host(1).start();
    scenario.serve();
    world.run(5 * SECOND);
    assertThat(Scenario.nodeOf(first).groups()).hasSize(1);
    first.crash(Loss.NOTHING);
    first.start();
    world.host(2).start();
    scenario.serve();
    scenario.until(() -> !Scenario.nodeOf(first).isAwaitingAdmission(), 5 * SECOND);
    assertThat(get(first, ORDERS)).isEqualTo("b");
  }
}
