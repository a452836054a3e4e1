package io.quorate.simulation.scenarios.disks;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Fitness;
import io.quorate.node.Node;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.trials.FullDiskTrial;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests three nodes that each have a replica of every group, with a different protocol for each
/// group. One full disk does not stop the cluster, and each node with a full disk serves again
/// later.
class QuorumWithRoomTest {
  /// Free space within the reserve of a crowded disk.
  private static final long IN_RESERVE = 1 << 20;

  /// Free space that [ChangeScenario#fill] uses up with about 70 values.
  private static final long SOME_ROOM = 3 << 20;

  private static final List<Integer> GROUPS = List.of(Node.DEFAULT_GROUP, GROUP_A, GROUP_B);

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final Site full = scenario.site(1);
  private final Site second = scenario.site(2);
  private final Site third = scenario.site(3);

  private Fitness fitness(Site site, int group) {
    return scenario.group(site, group).fitness();
  }

  private String putError(Site at, String group) {
    return scenario.errorOf(scenario.put(at, group));
  }

  private void awaitFit() {
    scenario.until("all replicas are fit", scenario.cluster::isFit);
  }

  /// Puts values of 20 kB slowly enough for the nodes to measure their disks.
  private void fill(String group, String prefix, int values) {
    for (int i = 0; i < values; i++) {
      scenario.calls.await(scenario.calls.put(second, group, prefix + i, "x".repeat(20_000)));
      scenario.world.run(10 * MILLISECOND);
    }
  }

  private void deleteAndCompact(String group, String prefix) {
    var deleted = scenario.calls.await(scenario.calls.deletePrefix(second, group, prefix));
    scenario.calls.await(scenario.calls.compact(second, group, deleted.getHeader().getRevision()));
  }

  private List<String> warnings(Site at) {
    return scenario.calls.await(scenario.calls.status(at)).getWarningsList();
  }

  /// The disk is not full, but the image is too large for it because of the deletions that a
  /// compaction keeps.
  @Test
  void deletionsMakeWayForAnImage() {
    full.host.crash(SimulatedDisk.Loss.NOTHING);
    scenario.world.run(3 * SECOND);
    for (int i = 0; i < 200; i++) {
      scenario.calls.await(
          scenario.calls.put(second, "default", "long/" + i + "x".repeat(10_000), ""));
    }
    deleteAndCompact("default", "long/");
    full.host.disk().crowd(SOME_ROOM);
    full.host.start();
    awaitFit();
    scenario.until("it has caught up", scenario.cluster::isCaughtUp);
  }

  @Test
  void fullLeaderHandsOverAndStopsFollowing() {
    GROUPS.forEach(group -> scenario.lead(full, group));

    var endCrowding = full.host.disk().crowd(IN_RESERVE);
    for (int i = 0; i < 40; i++) {
      scenario.write(second);
      scenario.world.run(50 * MILLISECOND);
    }

    assertThat(GROUPS).noneMatch(group -> scenario.group(full, group).isLeader());
    assertThat(fitness(full, GROUP_A)).isEqualTo(Fitness.DISK_FULL);
    assertThat(fitness(full, GROUP_B)).isEqualTo(Fitness.DISK_FULL);
    assertThat(scenario.calls.await(scenario.calls.changes(second)).getGroupsLackingReplicaList())
        .containsExactly("a", "b");
    assertThat(warnings(second))
        .singleElement()
        .asString()
        .startsWith("the disk of n1 (1 MiB short of its reserve) is full");
    assertThat(warnings(full)).last().asString().contains("stopped following the groups a, b");
    scenario.write(full); // forwarded

    endCrowding.run();
    awaitFit();
    scenario.verify();
    assertThat(warnings(second)).isEmpty();
  }

  @Test
  void nodeLeavesServiceWhenDefaultGrows() {
    full.host.disk().crowd(IN_RESERVE);
    scenario.world.run(2 * SECOND);
    assertThat(Scenario.nodeOf(full.host).outOfService()).isNull();

    fill("default", "filler/", 80);

    assertThat(Scenario.nodeOf(full.host).outOfService()).contains("disk is full");
    assertThat(scenario.calls.await(scenario.calls.changes(second)).getGroupsLackingReplicaList())
        .contains("default");
  }

  @Test
  void groupsSleepWithoutTheirFullMember() {
    var endCrowding = full.host.disk().crowd(IN_RESERVE);
    scenario.world.run(2 * SECOND);
    scenario.write(second);

    scenario.world.run(10 * SECOND);

    assertThat(scenario.group(second, GROUP_A).replica().isAsleep()).isTrue();
    assertThat(fitness(full, GROUP_A)).isEqualTo(Fitness.DISK_FULL);
    endCrowding.run();
    awaitFit();
    scenario.verify();
  }

  /// The replica on the full disk is larger than the leader's only because its compaction is late.
  /// It lacks no entry, and no later write brings one.
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void replicaThatLacksNothingReturnsToAnIdleGroup(String name) {
    int group = name.equals("a") ? GROUP_A : GROUP_B;
    scenario.lead(second, group);
    fill(name, "filler/", 30);
    scenario.world.run(2 * SECOND);
    full.host.hangStorage(1500 * MILLISECOND);
    deleteAndCompact(name, "filler/");
    var endCrowding = full.host.disk().crowd(IN_RESERVE);
    scenario.until("it stops following", () -> fitness(full, group) == Fitness.DISK_FULL);
    var stopped = scenario.group(full, group).replica();
    var leader = scenario.group(second, group).replica();
    assertThat(stopped.decided()).isEqualTo(leader.decided());
    assertThat(stopped.sizeBytes()).isGreaterThan(leader.sizeBytes() + 500_000);

    endCrowding.run();
    scenario.world.run(10 * SECOND);

    assertThat(fitness(full, group)).isEqualTo(Fitness.FIT);
    scenario.until("it sleeps", stopped::isAsleep);
    scenario.verify();
  }

  @Test
  void fullVoterFollowsAgainWhenAnotherOneDies() {
    full.host.disk().crowd(IN_RESERVE);
    scenario.world.run(2 * SECOND);
    scenario.write(second);

    third.host.switchOff();
    scenario.world.run(8 * SECOND);

    for (var group : List.of("default", "a", "b")) {
      assertThat(putError(second, group)).isEqualTo(Failure.NO_SPACE.text());
      scenario.calls.await(scenario.calls.deletePrefix(second, group, "none/"));
    }
    assertThat(warnings(second))
        .anyMatch(line -> line.startsWith("puts to the groups default, a, b are refused"));
  }

  /// Only the leader knows that the third voter lags.
  @Test
  void voterThatIsNotInStepDoesNotCount() {
    scenario.lead(second, GROUP_A);
    scenario.withhold(third, GROUP_A);
    scenario.write(second);

    full.host.disk().crowd(IN_RESERVE);
    scenario.world.run(3 * SECOND);

    assertThat(fitness(full, GROUP_A)).isEqualTo(Fitness.FIT);
    assertThat(putError(second, "a")).isEqualTo(Failure.NO_SPACE.text());
    assertThat(putError(second, "b")).isEmpty();
  }

  @Test
  void twoFullDisksOfThreeLeaveAQuorumForDeletes() {
    full.host.disk().crowd(IN_RESERVE);
    scenario.world.run(2 * SECOND);
    var endCrowding = third.host.disk().crowd(IN_RESERVE);
    scenario.world.run(4 * SECOND);

    for (var site : List.of(full, second, third)) {
      assertThat(putError(site, "a")).isEqualTo(Failure.NO_SPACE.text());
      scenario.calls.await(scenario.calls.deletePrefix(site, "a", "none/"));
    }

    endCrowding.run();
    scenario.world.run(2 * SECOND);
    scenario.write(second);
  }

  @Test
  void fullLearnerStopsNothing() {
    var one = ChangeScenario.of(1, Raft.PROTOCOL);
    var voter = one.site(1);
    var learner = one.site(2);
    one.calls.await(one.calls.add(voter, learner, true));
    one.join(learner);
    one.settle();

    learner.host.disk().crowd(IN_RESERVE);
    for (int i = 0; i < 80; i++) {
      one.fill(voter, "a", 1);
      one.world.run(30 * MILLISECOND);
    }

    assertThat(one.group(learner, GROUP_A).fitness()).isEqualTo(Fitness.DISK_FULL);
  }

  /// The entries that the replica has missed do not fit into the reserve of its disk.
  @Test
  void neededVoterDoesNotFillItsDiskToCatchUp() {
    fill("a", "stays/", 20);
    for (int i = 0; i < 2; i++) { // the journal makes some room at first
      full.host.disk().crowd(IN_RESERVE / 3);
      scenario.world.run(2 * SECOND);
    }
    fill("a", "filler/", 1);
    long applied = scenario.group(full, GROUP_A).replica().applied();
    scenario.restart(second); // so no leader has the entries in memory
    scenario.world.run(4 * SECOND);

    third.host.switchOff();
    scenario.world.run(10 * SECOND);

    assertThat(scenario.group(full, GROUP_A).replica().applied()).isEqualTo(applied);
    assertThat(warnings(full)).anyMatch(line -> line.contains("no room for a copy"));

    full.host.disk().crowd(4 * SOME_ROOM);
    scenario.world.run(8 * SECOND);
    assertThat(warnings(full)).isEmpty();
  }

  @Test
  @Tag("slow")
  void smallDeletesAlternateWithCompactions() {
    var padding = "x".repeat(900);
    for (int i = 0; i < 300; i++) {
      scenario.calls.await(scenario.calls.put(second, "a", i + "/" + padding, ""));
    }
    List.of(full, second, third).forEach(site -> site.host.disk().crowd(IN_RESERVE));
    scenario.world.run(2 * SECOND);

    int deleted = 0;
    while (scenario.errorOf(scenario.calls.deletePrefix(second, "a", deleted + "/")).isEmpty()) {
      assertThat(++deleted).isLessThan(300);
    }

    assertThat(deleted).isGreaterThan(100);
    assertThat(warnings(second)).anyMatch(line -> line.contains("further deletes are refused"));
    long revision =
        scenario.calls.await(scenario.calls.get(second, "a", "k")).getHeader().getRevision();
    scenario.calls.await(scenario.calls.compact(second, "a", revision));
    scenario.calls.await(scenario.calls.deletePrefix(second, "a", deleted + "/"));
  }

  /// No node admits the deletes of all groups. If each group had a grant of its own, their history
  /// would fill the disks (F2).
  @Test
  @Tag("slow")
  void smallDeletesOfFiftyGroupsShareOneGrant() {
    var sites = List.of(full, second, third);
    var groups = IntStream.range(0, 50).mapToObj(i -> "g" + i).toList();
    var padding = "x".repeat(900);
    int keys = 30;
    for (var group : groups) {
      scenario.calls.await(scenario.calls.create(second, group, "raft"));
      for (int i = 0; i < keys; i++) {
        scenario.calls.await(scenario.calls.put(second, group, i + "/" + padding, ""));
      }
    }
    scenario.world.run(5 * SECOND);
    sites.forEach(site -> site.host.disk().crowd(IN_RESERVE));
    scenario.world.run(3 * SECOND);

    var deleted = new ArrayList<Integer>();
    for (var group : groups) {
      var at = sites.get(deleted.size() % sites.size());
      int count = 0;
      while (count < keys
          && scenario.errorOf(scenario.calls.deletePrefix(at, group, count + "/")).isEmpty()) {
        count++;
      }
      deleted.add(count);
    }

    assertThat(deleted).doesNotContain(0);
    long grant = Scenario.nodeOf(full.host).diskStates().space().grantOf(DiskRoom.Purpose.DELETES);
    // The last delete of each group may exceed the grant.
    assertThat(deleted.stream().mapToLong(count -> (count - 1L) * padding.length()).sum())
        .isBetween(grant / 2, grant);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void oneFullNodeReturnsByItself(FullDiskTrial.Bulk bulk) {
    new FullDiskTrial(scenario.cluster).run("default", List.of(full), bulk);
    scenario.verify();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void threeFullNodesReturnByThemselves(FullDiskTrial.Bulk bulk) {
    new FullDiskTrial(scenario.cluster).run("a", List.of(full, second, third), bulk);
    scenario.verify();
  }

  @Test
  @Tag("slow")
  void replicaJoinsAgainIfBothCopiesDoNotFit() {
    full.host.disk().crowd(SOME_ROOM + (2 << 20));
    fill("a", "stays/", 80);
    fill("a", "filler/", 130);
    assertThat(fitness(full, GROUP_A)).isEqualTo(Fitness.DISK_FULL);

    deleteAndCompact("a", "filler/");

    assertThatFullNodeJoinsAgain(GROUP_A);
  }

  private void assertThatFullNodeJoinsAgain(int group) {
    scenario.until("it leaves", () -> !scenario.with(group).contains(full));
    scenario.until("it votes again", () -> scenario.with(group).contains(full));
    scenario.settle();
    scenario.cluster.checkEqual();
    assertThat(scenario.group(full, group).replica().id().era()).isGreaterThan(1);
  }

  /// The replica on the first node lacks only 132 entries, but they have left the other journals.
  private void missFewLargeEntries(String group, long freeBytes) {
    fill(group, "stays/", 150);
    scenario.world.run(3 * SECOND);
    full.host.crash(SimulatedDisk.Loss.NOTHING);
    fill(group, "filler/", 130);
    deleteAndCompact(group, "filler/");
    scenario.world.run(10 * SECOND);
    full.host.disk().crowd(freeBytes);
    full.host.start();
  }

  @ParameterizedTest
  @CsvSource({"default, " + Node.DEFAULT_GROUP, "a, " + GROUP_A, "b, " + GROUP_B})
  @Tag("slow")
  void replicaThatWaitsForAnImageIsNotInStep(String name, int group) {
    missFewLargeEntries(name, 2 << 20);
    scenario.world.run(10 * SECOND);
    assertThat(warnings(full)).anyMatch(line -> line.contains("no room for a copy"));

    var waiting = scenario.group(full, group).replica().id();
    var leading = scenario.group(second, group).isLeader() ? second : third;
    var leader = scenario.group(leading, group).replica();
    assertThat(leader.membersInStep()).hasSize(2).doesNotContain(waiting);
    assertThat(leader.status().peers())
        .filteredOn(peer -> peer.id().equals(waiting))
        .singleElement()
        .matches(peer -> !leader.hasCaughtUp(peer), "is no successor of the leader");
  }

  @ParameterizedTest
  @CsvSource({"a, " + GROUP_A, "b, " + GROUP_B})
  @Tag("slow")
  void replicaThatLacksFewEntriesJoinsAgainToo(String name, int group) {
    missFewLargeEntries(name, 4 << 20);

    assertThatFullNodeJoinsAgain(group);
  }

  @Test
  @Tag("slow")
  void defaultNeverJoinsAgainByItself() {
    full.host.disk().crowd(SOME_ROOM + (2 << 20));
    fill("default", "stays/", 80);
    fill("default", "filler/", 130);

    deleteAndCompact("default", "filler/");
    scenario.world.run(15 * SECOND);

    assertThat(scenario.cluster.checker.era(Node.DEFAULT_GROUP).number()).isOne();
    assertThat(warnings(full)).anyMatch(line -> line.contains("quorate member replace n1"));
  }
}
