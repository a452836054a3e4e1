package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.ConfigureGroupResponse;
import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.WireWriter;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.SnapshotFiles;
import io.quorate.store.KvStore;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.state.snapshot.StoreSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The group `a` has three replicas on four nodes. One of them leaves its node, and returns.
class ReturningReplicaTest {
  private final ChangeScenario scenario = ChangeScenario.of(4, Raft.PROTOCOL);
  private final Site steady = scenario.site(1);
  private final Site home = scenario.site(3);
  private final Site spare = scenario.site(4);
  private final long homeId = home.host.nodeId();
  private final long spareId = spare.host.nodeId();
  private final List<String> keys = new ArrayList<>();

  @BeforeEach
  void placeOnThreeNodes() {
    var request =
        ConfigureGroupRequest.newBuilder()
            .setName("a")
            .setSettings(GroupSettings.newBuilder().setReplicas(3));
    scenario.calls.await(
        scenario.calls.call(
            steady,
            "default",
            "quorate.v1.Groups/Configure",
            request,
            ConfigureGroupResponse.parser()));
    scenario.until("`a` has three voters", () -> scenario.voters(GROUP_A).size() == 3);
    scenario.lead(steady, Node.DEFAULT_GROUP);
    moveTo(home);
    scenario.world.run(2 * SECOND);
    write();
  }

  private KvStore store(Site site, int group) {
    return scenario.cluster.machines.of(site.host, group);
  }

  private ClusterPlan plan() {
    return store(steady, Node.DEFAULT_GROUP).plan();
  }

  /// Plans the third replica on one of two nodes. The other of the two is drained, because the
  /// placer would otherwise undo the move.
  private void beginMoveTo(long node) {
    long other = node == homeId ? spareId : homeId;
    scenario.propose(steady, Node.DEFAULT_GROUP, new PlanChange.Drain(node, false).command());
    scenario.propose(steady, Node.DEFAULT_GROUP, new PlanChange.Drain(other, true).command());
    var planned = requireNonNull(plan().topology().voters().get(GROUP_A));
    var next = new TreeSet<>(List.of(scenario.id(1), scenario.id(2), node));
    var place = new PlanChange.Place(List.of(new PlanChange.Move(GROUP_A, planned, next)));
    scenario.propose(steady, Node.DEFAULT_GROUP, place.command());
  }

  private void moveTo(Site site) {
    moveTo(site.host.nodeId());
  }

  private void moveTo(long node) {
    beginMoveTo(node);
    scenario.until("the move ends", () -> plan().isReached(GROUP_A));
  }

  /// Writes values that go to value files.
  private void write() {
    for (int i = 0; i < 3; i++) {
      var key = "large" + keys.size();
      scenario.calls.await(scenario.calls.put(steady, "a", key, key.repeat(20)));
      keys.add(key);
    }
  }

  /// Makes the group's store on its original node durable, and lists the group's directories there.
  /// A restart must follow.
  private List<String> directories() {
    home.host.onLoop(() -> store(home, GROUP_A).makeDurable(() -> {}));
    scenario.world.run(SECOND);
    return scenario.cluster.machines.storage(home.host, GROUP_A).list();
  }

  /// Asserts that the replica on the original node has all data, also after a restart.
  private void assertReturned() {
    for (int life = 0; life < 2; life++) {
      scenario.until("it votes", () -> plan().isReached(GROUP_A));
      scenario.world.run(3 * SECOND);
      write();
      scenario.world.run(SECOND);
      assertThat(scenario.group(home, GROUP_A).replica().id())
          .isEqualTo(plan().of(GROUP_A).confirmed().memberOn(home.host.nodeId()));
      assertThat(scenario.keys(home, "a")).containsAll(keys);
      assertThat(store(home, GROUP_A).digest()).isEqualTo(store(steady, GROUP_A).digest());
      assertThat(directories()).hasSize(1);
      scenario.restart(home);
    }
  }

  @Test
  void replicaReturnsSeveralTimesInOneLife() {
    for (int round = 0; round < 3; round++) {
      moveTo(spare);
      write();
      moveTo(home);
      write();
    }
    assertReturned();
  }

  @Test
  void nodeMissesThatItsReplicaWasRemovedAndAddedAgain() {
    long node = home.host.nodeId();
    home.host.crash(SimulatedDisk.Loss.NOTHING);
    moveTo(spare.host.nodeId());
    write();
    beginMoveTo(node);
    scenario.until("it is added", () -> plan().of(GROUP_A).confirmed().memberOn(node) != null);
    var added = plan().of(GROUP_A).confirmed();

    home.host.start();
    scenario.world.runUntil(
        () -> store(home, Node.DEFAULT_GROUP).plan().of(GROUP_A).confirmed().equals(added),
        SECOND / 10_000,
        5 * SECOND);
    // No further change of the plan may prompt the node to open the new replica.
    List.of(steady, scenario.site(2), spare).forEach(site -> site.host.pause(SECOND));
    scenario.world.run(SECOND / 2);

    assertThat(scenario.group(home, GROUP_A).replica().id()).isEqualTo(added.memberOn(node));

    assertReturned();
  }

  @Test
  void readerOfTheEarlierReplicaKeepsItsDataAndHarmsNoSuccessor() {
    var snapshots = new ArrayList<StoreSnapshot>();
    scenario.world.run(SECOND);
    for (int i = 0; i < 2; i++) {
      home.host.onLoop(() -> store(home, GROUP_A).snapshot(1, snapshots::add));
    }
    scenario.until("the snapshots are taken", () -> snapshots.size() == 2);
    var file = readAndClose(snapshots.getFirst());
    moveTo(spare);
    write();
    moveTo(home);
    write();

    assertThat(readAndClose(snapshots.getLast())).isNotEmpty().isEqualTo(file);
    assertReturned();
  }

  /// Reads the whole snapshot, because only measuring its size would not read the value files.
  private byte[] readAndClose(StoreSnapshot snapshot) {
    var file = new WireWriter();
    home.host.onLoop(() -> snapshot.measure(() -> SnapshotFiles.take(snapshot, file)));
    scenario.world.run(SECOND);
    return file.toBytes().toArray();
  }

  @Test
  void readOfAReplicaThatHasMovedMayBeRepeated() {
    var old = store(home, GROUP_A);
    moveTo(spare);
    scenario.until("it is deleted", () -> !scenario.cluster.machines.hasData(home.host, GROUP_A));
    var outcomes = new ArrayList<Outcome>();
    old.reads().hashAll(() -> false, outcomes::add);
    assertThat(outcomes).containsExactly(new Outcome.Failed(Failure.REPLICA_MOVED));
    assertThat(scenario.keys(home, "a")).containsAll(keys);
  }

  /// The node learns of both moves at once, and crashes some events after it has retired the
  /// earlier replica.
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 8, 15, 30, 50, 80, 130, 200, 400})
  void nodeCrashesWhileItReplacesItsReplica(int events) {
    long node = home.host.nodeId();
    var earlier = scenario.group(home, GROUP_A).replica().id();
    home.host.crash(SimulatedDisk.Loss.NOTHING);
    moveTo(spare.host.nodeId());
    write();
    beginMoveTo(node);
    scenario.until("it is added", () -> plan().of(GROUP_A).confirmed().memberOn(node) != null);
    home.host.start();
    scenario.until(
        "the earlier replica is retired",
        () -> {
          var open = scenario.find(home, GROUP_A);
          return open == null || !open.replica().id().equals(earlier);
        });
    IntStream.range(0, events).forEach(_ -> scenario.world.timeline().step(Long.MAX_VALUE));
    home.host.crash(SimulatedDisk.Loss.EVERYTHING);
    home.host.start();
    assertReturned();
  }
}
