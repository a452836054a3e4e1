package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Leadership;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Group;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.World;
import io.quorate.store.etcd.request.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when idle groups sleep and wake up.
class GroupSleepTest extends GroupFixture {
  /// The scenario has no invariant checks, because they cannot tell two groups with the same
  /// protocol apart.
  GroupSleepTest() {
    super(new Scenario(1, World.Settings.of(3, Raft.PROTOCOL), Checker.NONE));
  }

  private Group<Outcome> group(int node) {
    return Scenario.nodeOf(world.host(node)).groups().getLast();
  }

  /// @return the node of the leader
  private int createSleeping(String protocol) {
    create(0, "orders", protocol);
    put(0, "orders", "a");
    world.run(20 * SECOND);
    assertSleeps(0, 1, 2);
    return IntStream.range(0, 3).filter(node -> group(node).isLeader()).findFirst().orElseThrow();
  }

  /// Gives every message the same delay, so that none overtakes another.
  private void useOrderedLinks(long oneWayNanos) {
    world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    world.network().apart(oneWayNanos);
  }

  private void assertSleeps(int... nodes) {
    for (int i = 0; i < 100; i++) {
      world.run(SECOND / 10);
      for (int node : nodes) {
        assertThat(isAsleep(node)).as("node %s sleeps", node).isTrue();
      }
    }
  }

  /// Keeps the leaders where they are, because a hand-over could wake the group.
  private void keepLeaders() {
    world.host(0).onLoop(() -> Scenario.nodeOf(world.host(0)).keepLeaders(600 * SECOND));
    world.run(SECOND);
  }

  /// The messages of the election never reach the old leader.
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void leaderThatSleptThroughAnElectionIsWoken(String protocol) {
    keepLeaders();
    int old = createSleeping(protocol);
    scenario.cutOff(world.host(old));
    world.host(old).pause(20 * SECOND);
    world.run(20 * SECOND);
    scenario.reconnect(world.host(old));
    world.run(20 * SECOND);
    assertThat(group(old).leadership()).isEqualTo(group((old + 1) % 3).leadership());
    assertSleeps(0, 1, 2);
  }

  private boolean isAsleep(int node) {
    return group(node).replica().isAsleep();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void groupWithoutRequestsSleepsUntilTheNextOne(String protocol) {
    create(0, "orders", protocol);
    put(0, "orders", "a");
    world.run(20 * SECOND);
    assertThat(List.of(isAsleep(0), isAsleep(1), isAsleep(2))).containsOnly(true);
    long leader = list(0).getLast().getLeaderNodeId();
    long start = world.timeline().now();
    put(1, "orders", "b");
    assertThat(get(2, "orders")).isEqualTo("b");
    assertThat(world.timeline().now() - start).as("without an election").isLessThan(SECOND / 5);
    assertThat(list(0).getLast().getLeaderNodeId()).isEqualTo(leader);
  }

  /// The round trip is longer than the time between heartbeats, so answers are always under way.
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void groupWithDistantMembersSleeps(String protocol) {
    keepLeaders();
    useOrderedLinks(SECOND / 8);

    createSleeping(protocol);
  }

  /// The follower asks for a read index just before the notice of sleep reaches it.
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void readThatCrossesTheNoticeOfSleepWaitsForNoTimeout(String protocol) {
    keepLeaders();
    useOrderedLinks(SECOND / 50);
    int leader = createSleeping(protocol);
    int follower = (leader + 1) % 3;
    put(leader, "orders", "b");
    assertThat(world.runUntil(() -> isAsleep(leader), SECOND / 1_000, 20 * SECOND)).isTrue();
    assertThat(isAsleep(follower)).isFalse();
    long start = world.timeline().now();

    assertThat(get(follower, "orders")).isEqualTo("b");

    assertThat(world.timeline().now() - start).isLessThan(SECOND / 4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void sleepingGroupReplacesALostLeader(String protocol) {
    create(0, "orders", protocol);
    put(0, "orders", "a");
    world.run(20 * SECOND);
    long leader = list(0).getLast().getLeaderNodeId();
    var lost = world.hosts().stream().filter(host -> host.id() == leader).findFirst().orElseThrow();
    lost.crash(SimulatedDisk.Loss.EVERYTHING);
    int other = lost == world.host(0) ? 1 : 0;
    put(other, "orders", "b");
    assertThat(get(other, "orders")).isEqualTo("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void groupSleepsWhileANodeIsDown(String protocol) {
    keepLeaders();
    int down = createSleeping(protocol);
    int other = (down + 1) % 3;
    world.host(down).crash(SimulatedDisk.Loss.EVERYTHING);
    put(other, "orders", "b");
    world.run(10 * SECOND);
    assertSleeps(other, (down + 2) % 3);

    world.host(down).start();
    scenario.serve();
    world.run(20 * SECOND);
    assertThat(group(down).replica().applied()).isEqualTo(group(other).replica().applied());
    assertSleeps(0, 1, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void hungLeaderIsReplacedWithoutARequest(String protocol) {
    keepLeaders();
    int hung = createSleeping(protocol);
    int other = (hung + 1) % 3;
    int third = (hung + 2) % 3;
    world.host(hung).pause(30 * SECOND);
    world.run(3 * SECOND);
    assertThat(List.of(group(other), group(third))).anyMatch(Group::isLeader);
    world.run(10 * SECOND);
    assertSleeps(other, third);

    world.run(30 * SECOND);
    assertThat(group(hung).leadership()).isEqualTo(group(other).leadership());
    assertSleeps(0, 1, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void hungFollowerWakesNobodyAndGetsNoLeadership(String protocol) {
    keepLeaders();
    int leader = createSleeping(protocol);
    for (int hung : List.of((leader + 1) % 3, (leader + 2) % 3)) {
      int healthy = 3 - leader - hung;
      var before = group(leader);
      world.host(hung).pause(15 * SECOND);
      assertSleeps(leader, healthy);
      world
          .host(leader)
          .onLoop(() -> Scenario.nodeOf(world.host(leader)).handOvers().resign(before));
      world.run(SECOND);
      assertThat(group(healthy).isLeader()).isTrue();
      world.host(healthy).onLoop(() -> group(healthy).transferTo(before.replica().id()));
      world.run(30 * SECOND);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void leaderWithoutAQuorumStepsDown(String protocol) {
    int leader = createSleeping(protocol);
    world.host((leader + 1) % 3).pause(30 * SECOND);
    world.host((leader + 2) % 3).pause(30 * SECOND);
    world.run(5 * SECOND);
    assertThat(group(leader).isLeader()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void wokenFollowerKeepsItsLeader(String protocol) {
    int follower = (createSleeping(protocol) + 1) % 3;
    var changes = new ArrayList<Leadership>();
    group(follower).onLeadership(changes::add);
    // As on TCP, the notice of sleep overtakes no heartbeat. That would wake the group again.
    useOrderedLinks(SECOND / 10_000);
    world.host(follower).onLoop(group(follower).replica()::wake);
    world.run(10 * SECOND);
    assertThat(changes).isEmpty();
    assertSleeps(0, 1, 2);
  }

  /// An open image keeps the old data of all groups in their shared engine. Its timeout cannot
  /// expire during sleep.
  @ParameterizedTest
  @ValueSource(strings = {"raft", "paxos", "zab"})
  void sleeperHasNoOpenImage(String protocol) {
    keepLeaders();
    createSleeping(protocol);
    world.host(2).crash(SimulatedDisk.Loss.EVERYTHING);
    for (int i = 0; i < 150; i++) {
      put(0, "orders", "x".repeat(3_000));
    }
    world.host(2).start();
    scenario.serve();
    scenario.until(group(2).replica()::isInstalling, 5 * SECOND);
    assertThat(group(2).replica().isInstalling()).isTrue();
    world.run(30 * SECOND);

    assertSleeps(0, 1, 2);
    for (int node = 0; node < 3; node++) {
      assertThat(group(node).replica().nextDeadline()).isEqualTo(Long.MAX_VALUE);
    }
  }
}
