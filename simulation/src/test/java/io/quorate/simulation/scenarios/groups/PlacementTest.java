package io.quorate.simulation.scenarios.groups;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_B;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.GroupChange;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.OverviewRequest;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.node.Node;
import io.quorate.services.placement.PlacerTask;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.AdminCall;
import io.quorate.simulation.world.Site;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.PlanChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The groups `a` and `b` are placed on nodes in three zones.
class PlacementTest {
  private static final long DEAD_AFTER = 6 * SECOND;

  private static ChangeScenario placed(int nodes, int replicas) {
    return ChangeScenario.placed(nodes, replicas, DEAD_AFTER);
  }

  /// A voter of `a` that does not lead `default`, so that the placer outlives it.
  private static Site voterOfA(ChangeScenario scenario) {
    return scenario.voters(GROUP_A).stream()
        .map(node -> requireNonNull(scenario.cluster.siteOf(node)))
        .filter(site -> !site.host.equals(scenario.world.leader()))
        .findFirst()
        .orElseThrow();
  }

  private static Site placer(ChangeScenario scenario) {
    return requireNonNull(
        scenario.cluster.siteOf(requireNonNull(scenario.world.leader()).nodeId()));
  }

  private static ClusterPlan plan(ChangeScenario scenario) {
    return scenario.cluster.machines.of(placer(scenario).host, Node.DEFAULT_GROUP).plan();
  }

  private static int replicasOn(Site site) {
    return Scenario.nodeOf(site.host).groups().size() - 1;
  }

  @Test
  void votersLieInDifferentZones() {
    var scenario = placed(5, 3);

    var topology = plan(scenario).topology();
    for (int group : List.of(GROUP_A, GROUP_B)) {
      assertThat(scenario.voters(group)).map(topology::zoneOf).hasSize(3).doesNotHaveDuplicates();
    }
  }

  @Test
  void movesComeToRest() {
    placed(7, 3).cluster.checkAtRest(3 * SECOND);
  }

  @Test
  void newNodeGetsItsShare() {
    var scenario = placed(3, 3);
    var added = scenario.site(4);

    scenario.calls.await(scenario.calls.add(scenario.site(1), added, false));
    scenario.join(added);

    scenario.verify();
    assertThat(replicasOn(added)).isEqualTo(1);
    scenario.cluster.checkAtRest(3 * SECOND);
  }

  @Test
  void nodeWithoutAZoneGetsItsShareOnlyAfterItHadTimeToNameOne() {
    var scenario = placed(3, 3);
    var added = scenario.site(4);
    scenario.cluster.machines.placeWith(_ -> new PlacerTask.Settings("", DEAD_AFTER));

    scenario.calls.await(scenario.calls.add(scenario.site(1), added, false));
    scenario.join(added);
    scenario.lead(voterOfA(scenario), Node.DEFAULT_GROUP);
    scenario.world.run(20 * SECOND);
    assertThat(replicasOn(added)).isZero();

    scenario.world.run(20 * SECOND);
    assertThat(replicasOn(added)).isPositive();
  }

  @Test
  void deadNodeIsReplacedAfterTheDeadTime() {
    var scenario = placed(5, 3);
    var dead = voterOfA(scenario);
    long node = dead.host.nodeId();

    dead.host.switchOff();
    scenario.world.run(DEAD_AFTER - SECOND);
    assertThat(scenario.voters(GROUP_A)).contains(node);
    scenario.world.run(6 * SECOND);

    assertThat(scenario.voters(GROUP_A)).hasSize(3).doesNotContain(node);
    assertThat(plan(scenario).isMember(node)).isTrue();
    dead.host.switchOn();
    scenario.verify();
  }

  @Test
  void anyNodeTellsWhenADeadNodeIsReplacedAndWhatHasMoved() {
    var scenario = placed(5, 3);
    var dead = voterOfA(scenario);
    long node = dead.host.nodeId();
    var asked =
        scenario.cluster.sites(Site.Use.MEMBER).stream()
            .filter(site -> !site.equals(dead) && !site.equals(placer(scenario)))
            .findFirst()
            .orElseThrow();
    var name = Scenario.nodeOf(asked.host).members().label(node);
    dead.host.switchOff();
    scenario.world.run(DEAD_AFTER / 2);

    var changes = scenario.calls.await(scenario.calls.changes(asked));
    assertThat(changes.getGroupsLackingReplicaList()).contains("default", "a");
    assertThat(changes.getGroupsWithoutQuorumList()).isEmpty();
    assertThat(changes.getNodesList())
        .filteredOn(NodeState::hasDeadInMillis)
        .singleElement()
        .satisfies(state -> {
          assertThat(state.getId()).isEqualTo(node);
          assertThat(state.getDownMillis()).isBetween(2_000L, 4_000L);
          assertThat(state.getDeadInMillis()).isBetween(2_000L, 4_000L);
        });

    scenario.world.run(DEAD_AFTER);
    assertThat(scenario.calls.await(scenario.calls.changes(asked)).getGroupsLackingReplicaList())
        .doesNotContain("a");
    var overview =
        scenario.calls.call(
            asked,
            "default",
            "quorate.v1.Groups/Overview",
            OverviewRequest.newBuilder(),
            OverviewResponse.parser());
    assertThat(scenario.calls.await(overview).getMovesList())
        .filteredOn(move -> move.getGroup().equals("a"))
        .first()
        .satisfies(move -> {
          assertThat(move.getFromNodesList()).containsExactly(name);
          assertThat(move.getToNodesList()).hasSize(1);
          assertThat(move.getCause()).isEqualTo(name + " is dead");
        });
  }

  @Test
  void noVoterIsReplacedWhileAThirdIsDown() {
    var scenario = placed(6, 3);
    var before = plan(scenario).topology();
    var dead = voterOfA(scenario);
    var other =
        scenario.cluster.sites(Site.Use.MEMBER).stream()
            .filter(site -> !scenario.voters(GROUP_A).contains(site.host.nodeId()))
            .filter(site -> !site.equals(placer(scenario)))
            .findFirst()
            .orElseThrow();

    dead.host.switchOff();
    other.host.switchOff();
    scenario.world.run(2 * DEAD_AFTER);
    assertThat(plan(scenario).topology()).isEqualTo(before);

    other.host.switchOn();
    scenario.until("it is replaced", () -> !scenario.voters(GROUP_A).contains(dead.host.nodeId()));
  }

  @Test
  void deadVoterStaysWithoutASubstitute() {
    var scenario = placed(4, 4);

    voterOfA(scenario).host.switchOff();
    scenario.world.run(2 * DEAD_AFTER);

    assertThat(scenario.voters(GROUP_A)).hasSize(4);
  }

  @Test
  void nodeThatIsDownGetsNoReplica() {
    var scenario = placed(5, 3);
    var down = voterOfA(scenario);
    down.host.switchOff();
    scenario.world.run(3 * SECOND);

    scenario.calls.await(scenario.calls.create(placer(scenario), "c", "raft", 5));
    scenario.world.run(SECOND);

    assertThat(plan(scenario).placement(GROUP_B + 1).voters())
        .hasSize(4)
        .doesNotContain(down.host.nodeId());
  }

  @Test
  void groupsSurviveTheLossOfAnyZone() {
    var scenario = placed(7, 3);

    for (var zone : scenario.cluster.hostsByZone()) {
      var lost = zone.stream().map(scenario.world::host).filter(host -> host.isUp()).toList();
      lost.forEach(host -> host.switchOff());
      scenario.world.run(4 * SECOND);
      scenario.write(scenario.cluster.serving());
      lost.forEach(host -> host.switchOn());
      scenario.settle();
    }

    scenario.verify();
  }

  @Test
  void drainEmptiesANodeUntilItIsUndone() {
    var scenario = placed(4, 3);
    var drained = voterOfA(scenario);

    scenario.calls.await(scenario.calls.drain(drained, drained.host.nodeId()));
    scenario.verify();
    assertThat(replicasOn(drained)).isZero();
    assertThat(scenario.voters(Node.DEFAULT_GROUP)).doesNotContain(drained.host.nodeId());

    scenario.write(drained);
    scenario.calls.await(scenario.calls.undrain(drained, drained.host.nodeId()));
    scenario.verify();
    assertThat(replicasOn(drained)).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void returningReplicaTakesNoImageOfALaggingMember(boolean restarts) {
    var scenario = placed(4, 3);
    var leader =
        requireNonNull(
            scenario.cluster.siteOf(requireNonNull(scenario.world.leaderOf(GROUP_A)).nodeId()));
    scenario.lead(leader, Node.DEFAULT_GROUP);
    var others = new ArrayList<>(scenario.cluster.sites(Site.Use.MEMBER));
    others.remove(leader);
    others.sort(Comparator.comparing(site -> scenario.find(site, GROUP_A) == null));
    var returning = others.get(0);
    var lagging = others.get(1);
    var substitute = others.get(2);
    scenario.calls.await(scenario.calls.drain(leader, returning.host.nodeId()));
    for (var site : List.of(leader, substitute, returning)) {
      scenario.cut(site, lagging);
    }
    scenario.calls.await(scenario.put(returning, "a"));
    scenario.until("its replica is gone", () -> scenario.find(returning, GROUP_A) == null);
    long shown = scenario.group(leader, GROUP_A).replica().era().base();
    if (restarts) {
      scenario.world.run(SECOND); // until the deletion is durable
      scenario.restart(returning);
    }

    scenario.world.network().mend(returning.host.id(), lagging.host.id());
    scenario.cut(substitute, returning);
    scenario.world.run(3 * SECOND); // until it knows which voters it can reach
    scenario.calls.await(scenario.calls.undrain(leader, returning.host.nodeId()));
    scenario.calls.await(scenario.calls.setReplicas(leader, "a", 4));
    scenario.until(
        "it has an image",
        () -> {
          var group = scenario.find(returning, GROUP_A);
          return group != null && group.replica().hasBegun();
        });

    assertThat(scenario.group(returning, GROUP_A).replica().applied()).isGreaterThan(shown);
  }

  @Test
  void drainIsRefusedIfTooFewNodesRemain() {
    var scenario = placed(4, 4);

    var call = scenario.calls.drain(scenario.site(1), scenario.id(2));
    scenario.until("it is answered", call::isOver);

    assertThat(call.toString()).contains("group a needs 4 nodes");
  }

  @Test
  void simultaneousDrainsLeaveEnoughNodes() {
    var scenario = placed(4, 3);

    var calls =
        Stream.of(1, 2, 3)
            .map(n -> scenario.calls.drain(scenario.site(n), scenario.id(n)))
            .toList();
    scenario.until("they are answered", () -> calls.stream().allMatch(AdminCall::isOver));

    assertThat(calls).filteredOn(AdminCall::isDone).hasSize(1);
    assertThat(calls).anyMatch(call -> call.toString().contains("another change came first"));
    assertThat(plan(scenario).topology().drained()).hasSize(1);
  }

  @Test
  void callForAGroupWhoseNodesAreDownSaysWhatToDo() {
    var scenario = placed(4, 1);
    var only =
        requireNonNull(scenario.cluster.siteOf(List.copyOf(scenario.voters(GROUP_A)).getFirst()));
    only.host.switchOff();
    scenario.world.run(4 * SECOND);

    var call = scenario.put(scenario.cluster.serving(), "a");
    scenario.until("it is answered", call::isOver);

    assertThat(call.error()).contains("reaches none", "quorate group recover");
  }

  @Test
  void removalKeepsTheRedundancy() {
    var scenario = placed(5, 3);
    var removed = voterOfA(scenario);
    long node = removed.host.nodeId();

    var call = scenario.beginRemoval(placer(scenario), removed);
    scenario.until(
        "it is removed",
        () -> {
          assertThat(scenario.voters(GROUP_A)).hasSizeGreaterThanOrEqualTo(3);
          return call.isDone();
        });

    scenario.cluster.onRemoved(node);
    scenario.verify();
  }

  @Test
  void staleMoveHasNoEffect() {
    var scenario = placed(5, 3);
    var earlier = plan(scenario).placement(GROUP_A).voters();
    scenario.calls.await(scenario.calls.drain(scenario.site(1), voterOfA(scenario).host.nodeId()));
    scenario.settle();
    var before = plan(scenario).topology();

    var stale = new PlanChange.Move(GROUP_A, earlier, new TreeSet<>(List.of(earlier.first())));
    scenario.propose(
        placer(scenario), Node.DEFAULT_GROUP, new PlanChange.Place(List.of(stale)).command());

    assertThat(plan(scenario).topology()).isEqualTo(before);
  }

  private static List<String> reasons(List<GroupChange> changes, String group) {
    return changes.stream()
        .filter(each -> each.getGroup().equals(group))
        .map(GroupChange::getReason)
        .toList();
  }

  /// Drains a voter of `a`, whose successor cannot receive the group.
  private static Site drainSlowly(ChangeScenario scenario) {
    var leaving = scenario.followerOf(GROUP_A);
    scenario.without(GROUP_A).forEach(site -> site.host.hangStorage(20 * SECOND));
    scenario.calls.await(scenario.calls.drain(leaving, leaving.host.nodeId()));
    scenario.until(
        "the copy begins", () -> !scenario.cluster.checker.era(GROUP_A).learners().isEmpty());
    return leaving;
  }

  @Test
  void pausedVoterKeepsItsVoteUntilItsSuccessorHasOne() {
    var scenario = ChangeScenario.placed(5, 3, 600 * SECOND);
    var leaving = drainSlowly(scenario);

    leaving.host.pause(5 * SECOND);
    scenario.world.run(6 * SECOND);

    assertThat(scenario.with(GROUP_A)).hasSize(3).contains(leaving);
    var changes = scenario.calls.await(scenario.calls.changes(leaving)).getGroupsList();
    assertThat(reasons(changes, "a")).containsExactly("drained");
    scenario.verify();
    assertThat(scenario.with(GROUP_A)).hasSize(3).doesNotContain(leaving);
  }

  @Test
  void undoneDrainTakesItsMoveBack() {
    var scenario = ChangeScenario.placed(5, 3, 600 * SECOND);
    var before = scenario.voters(GROUP_A);
    var leaving = drainSlowly(scenario);

    scenario.calls.await(scenario.calls.undrain(leaving, leaving.host.nodeId()));

    scenario.until(
        "the copy ends", () -> scenario.cluster.checker.era(GROUP_A).learners().isEmpty());
    assertThat(scenario.voters(GROUP_A)).isEqualTo(before);
  }

  /// The node is undrained so soon after the drain that the move of its replica finishes although
  /// the plan has taken it back.
  @ParameterizedTest
  @ValueSource(ints = {20, 60})
  void movesComeToRestAfterABriefDrain(int millis) {
    var scenario = ChangeScenario.placed(6, 3, 600 * SECOND);
    scenario.world.network().apart(8 * ChangeScenario.MILLISECOND);
    scenario.calls.await(scenario.calls.setReplicas(scenario.site(1), "default", 3));
    scenario.settle();
    var drained = scenario.followerOf(Node.DEFAULT_GROUP);

    scenario.calls.await(scenario.calls.drain(placer(scenario), drained.host.nodeId()));
    scenario.world.run(millis * ChangeScenario.MILLISECOND);
    scenario.calls.await(scenario.calls.undrain(placer(scenario), drained.host.nodeId()));
    scenario.world.run(5 * SECOND);

    scenario.cluster.checkAtRest(SECOND);
    scenario.verify();
  }

  @Test
  void drainedNodeThatIsOffIsNoSignOfAPartition() {
    var scenario = placed(5, 3);
    var drained = scenario.site(5);
    scenario.calls.await(scenario.calls.drain(drained, drained.host.nodeId()));
    scenario.settle();
    drained.host.switchOff();
    var dead = scenario.followerOf(GROUP_A);

    dead.host.switchOff();

    scenario.until(
        "the replica is replaced",
        () ->
            !scenario.voters(GROUP_A).contains(dead.host.nodeId())
                && scenario.voters(GROUP_A).size() == 3);
    assertThat(scenario.errorOf(scenario.calls.add(placer(scenario), scenario.site(6), false)))
        .isEmpty();
  }

  @Test
  void groupWithoutAQuorumGetsNoMove() {
    var scenario = placed(5, 1);
    var lost = scenario.with(GROUP_A).getFirst();
    var at = scenario.without(GROUP_A).getFirst();

    lost.host.switchOff();
    scenario.world.run(DEAD_AFTER + 8 * SECOND);

    assertThat(plan(scenario).placement(GROUP_A).voters()).containsExactly(lost.host.nodeId());
    var waiting = scenario.calls.await(scenario.calls.changes(at)).getWaitingList();
    assertThat(reasons(waiting, "a")).containsExactly("no_quorum");
  }
}
