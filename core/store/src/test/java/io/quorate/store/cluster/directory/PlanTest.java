package io.quorate.store.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.journal.DiskId;
import io.quorate.store.StoreHarness;
import io.quorate.store.etcd.command.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static final Era FIRST = Era.first("raft", replicas(1, 2, 3));
  private static final int OTHER_GROUP = 2;

  private final StoreHarness store = new StoreHarness();

  private static List<ReplicaId> replicas(long... nodes) {
    return Arrays.stream(nodes).mapToObj(node -> new ReplicaId(node, 1)).toList();
  }

  private static Bytes disk(long number) {
    return new DiskId(0, number).bytes();
  }

  private static List<String> urls(long node) {
    return List.of("http://n" + node + ":2380");
  }

  private @Nullable Failure apply(Command command) {
    return store.entry(List.of(command.encode())).getFirst().failure();
  }

  private @Nullable Failure change(PlanChange change) {
    return store.entry(List.of(change.command())).getFirst().failure();
  }

  /// @param thirdDisk the disk id of the third founding node
  private void found(Bytes thirdDisk) {
    var founders = new ArrayList<NodeEntry>();
    for (long node = 1; node <= 3; node++) {
      founders.add(
          new NodeEntry(
              node,
              node == 3 ? thirdDisk : disk(node),
              "n" + node,
              urls(node),
              List.of(),
              "",
              FeatureLevel.UNDERSTOOD));
    }
    apply(Command.of(DirectoryCommands.CREATE, NodeEntry.LIST_CODEC.encode(founders)));
    assertThat(change(new PlanChange.Begin(FIRST, List.of()))).isEqualTo(Failure.NO_CHANGES_YET);
    apply(Command.ofNumber(DirectoryCommands.RAISE_LEVEL, FeatureLevel.UNDERSTOOD));
    assertThat(create("orders", FIRST)).isNull();
    assertThat(change(new PlanChange.Begin(FIRST, List.of()))).isNull();
  }

  private @Nullable Failure create(String name, Era era) {
    return apply(
        Command.of(GroupChanges.CREATE, GroupEntry.CODEC.encode(new GroupEntry(0, name, era))));
  }

  private @Nullable Failure add(long node, boolean isLearner) {
    return change(new PlanChange.Add(node, urls(node), isLearner, 1));
  }

  private void confirm(
      int group, String protocol, List<ReplicaId> voters, List<ReplicaId> learners) {
    var eras = new TreeMap<Integer, Era>();
    eras.put(
        group,
        plan()
            .of(group)
            .confirmed()
            .next(protocol, Era.Options.DEFAULT, voters, learners, voters.getFirst()));
    assertThat(change(new PlanChange.Confirm(eras))).isNull();
  }

  private ClusterPlan plan() {
    return store.store.plan();
  }

  @Test
  void addedNodeCountsOnceItsFirstDiskHasJoined() {
    found(disk(3));
    assertThat(add(4, false)).isNull();
    assertThat(plan().isReached(OTHER_GROUP)).isTrue();

    assertThat(change(new PlanChange.Bind(4, disk(4)))).isNull();
    assertThat(change(new PlanChange.Bind(4, disk(5)))).isEqualTo(Failure.MEMBER_EXISTS);
    assertThat(plan().placement(OTHER_GROUP).voters()).containsExactly(1L, 2L, 3L, 4L);
    assertThat(store.store.directory().getLast().disk()).isEqualTo(disk(4));
  }

  @Test
  void etcdsRulesHoldWhenAChangeIsApplied() {
    found(disk(3));
    assertThat(add(3, false)).isEqualTo(Failure.MEMBER_EXISTS);
    assertThat(change(new PlanChange.Add(4, urls(3), false, 1))).isEqualTo(Failure.PEER_URL_EXISTS);
    assertThat(change(new PlanChange.Update(1, urls(3)))).isEqualTo(Failure.PEER_URL_EXISTS);
    assertThat(add(4, true)).isNull();
    assertThat(add(5, true)).isEqualTo(Failure.TOO_MANY_LEARNERS);
    assertThat(change(new PlanChange.Promote(1))).isEqualTo(Failure.NOT_A_LEARNER);
    assertThat(change(new PlanChange.Remove(9))).isEqualTo(Failure.MEMBER_NOT_FOUND);
    assertThat(change(new PlanChange.Remove(4))).isNull();
    assertThat(add(4, false)).as("a removed id never returns").isEqualTo(Failure.MEMBER_EXISTS);
  }

  @Test
  void founderNeverJoinsAndMustHaveNamedItsDisk() {
    found(NodeEntry.NO_DISK);
    assertThat(change(new PlanChange.Bind(3, disk(9)))).isEqualTo(Failure.MEMBER_EXISTS);
    assertThat(add(4, false)).isEqualTo(Failure.FOUNDER_NEVER_STARTED);
    change(new PlanChange.PublishDisk(3, disk(3)));
    change(new PlanChange.PublishDisk(3, disk(9)));
    assertThat(store.store.directory().getLast().disk()).isEqualTo(disk(3));
    assertThat(add(4, false)).isNull();
  }

  @Test
  void nodeLeavesDefaultLastAndIsRemovedWhenNoEraNamesIt() {
    found(disk(3));
    assertThat(change(new PlanChange.Remove(3))).isNull();
    assertThat(create("late", FIRST)).isEqualTo(Failure.MEMBERS_CHANGED);
    assertThat(plan().placement(ClusterPlan.DEFAULT_GROUP).learners()).containsExactly(3L);

    confirm(OTHER_GROUP, "raft", replicas(1, 2), replicas());
    assertThat(plan().placement(ClusterPlan.DEFAULT_GROUP).learners()).isEmpty();
    confirm(ClusterPlan.DEFAULT_GROUP, "raft", replicas(1, 2), replicas(3));
    assertThat(plan().removed()).isEmpty();
    confirm(ClusterPlan.DEFAULT_GROUP, "raft", replicas(1, 2), replicas());
    assertThat(plan().removed()).containsExactly(3L);
    assertThat(store.store.directory()).extracting(NodeEntry::id).containsExactly(1L, 2L);
  }

  @Test
  void withoutPlacementALeavingNodeLosesItsRoleWithItsFirstVote() {
    found(disk(3));
    change(new PlanChange.Remove(3));
    assertThat(new Roles(plan()).hasItsRole(3)).isTrue();

    confirm(OTHER_GROUP, "raft", replicas(1, 2), replicas(3));
    assertThat(new Roles(plan()).hasItsRole(3)).isFalse();
    assertThat(new Roles(plan()).hasItsRole(1)).isTrue();
  }

  @Test
  void withPlacementALeavingNodeKeepsItsRoleWhileItForwardsCalls() {
    found(disk(3));
    change(new PlanChange.Remove(3));
    confirm(OTHER_GROUP, "raft", replicas(1, 2), replicas(3));
    var voters = plan().placement(ClusterPlan.DEFAULT_GROUP).voters();
    var placed =
        plan().with(Topology.NONE.withVoters(all -> all.put(ClusterPlan.DEFAULT_GROUP, voters)));
    assertThat(new Roles(placed).hasItsRole(3)).isTrue();
  }

  @Test
  void deletionOfAGroupFinishesARemovalThatItBlocked() {
    found(disk(3));
    change(new PlanChange.Remove(3));
    confirm(ClusterPlan.DEFAULT_GROUP, "raft", replicas(1, 2), replicas());
    assertThat(plan().removed()).isEmpty();
    apply(
        Command.of(
            GroupChanges.DELETE,
            GroupDeletion.CODEC.encode(new GroupDeletion("orders", OTHER_GROUP))));
    assertThat(plan().removed()).containsExactly(3L);
  }

  @Test
  void lastJoinedVoterStays() {
    found(disk(3));
    add(4, false);
    assertThat(change(new PlanChange.Remove(1))).isNull();
    assertThat(change(new PlanChange.Remove(2))).isNull();
    assertThat(change(new PlanChange.Remove(3))).isEqualTo(Failure.NOT_ENOUGH_STARTED);
    assertThat(change(new PlanChange.Replace(3, 5, urls(3)))).isEqualTo(Failure.NOT_ENOUGH_STARTED);
    assertThat(plan().seats()).doesNotContainKey(5L);
  }

  @Test
  void lateConfirmationChangesNothing() {
    found(disk(3));
    confirm(OTHER_GROUP, "zab", replicas(1, 2, 3), replicas());
    var eras = new TreeMap<Integer, Era>();
    eras.put(OTHER_GROUP, FIRST);
    change(new PlanChange.Confirm(eras));
    assertThat(plan().of(OTHER_GROUP).confirmed().protocol()).isEqualTo("zab");
    assertThat(
            plan()
                .withConfirmedEras(store.store.groups())
                .groups()
                .getFirst()
                .firstEra()
                .protocol())
        .as("after a restore")
        .isEqualTo("zab");
  }

  @Test
  void planSurvivesAnImage() throws MalformedException {
    found(disk(3));
    add(4, true);
    change(new PlanChange.Remove(4));
    change(new PlanChange.Replace(3, 5, urls(3)));
    change(
        new PlanChange.Retarget(
            OTHER_GROUP, new Target("paxos", new Era.Options(3, 1, 0, 0, true), 3)));
    assertThat(plan().seats().get(5L)).isEqualTo(new Seat(false, false, false, "n3"));

    var other = new StoreHarness();
    other.install(store.image(100), "2");
    assertThat(other.store.plan()).isEqualTo(plan());
    assertThat(other.store.directory()).isEqualTo(store.store.directory());
    assertThat(other.store.digest()).isEqualTo(store.store.digest());
  }
}
