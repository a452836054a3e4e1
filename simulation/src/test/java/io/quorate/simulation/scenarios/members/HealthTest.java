package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.HealthRequest;
import io.quorate.api.quorate.HealthResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.SimulatedDisk;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a node finds about nodes that fail and are replaced.
class HealthTest {
  private static final String MARGIN = "One more failure stops the cluster.";

  private ChangeScenario scenario = new ChangeScenario(1, Raft.PROTOCOL);

  private HealthResponse health() {
    return scenario.calls.await(
        scenario.calls.call(
            scenario.site(1),
            "default",
            "quorate.v1.Groups/Health",
            HealthRequest.newBuilder(),
            HealthResponse.parser()));
  }

  private List<String> findings() {
    return health().getFindingsList().stream().map(Finding::getWhat).toList();
  }

  private void crash(int node) {
    scenario.site(node).host.crash(SimulatedDisk.Loss.NOTHING);
    scenario.world.run(5 * SECOND);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warningStaysUntilTheReplacementVotes(boolean isPlaced) {
    scenario =
        isPlaced ? ChangeScenario.placed(3, 3, 600 * SECOND) : ChangeScenario.of(3, Raft.PROTOCOL);
    assertThat(findings()).isEmpty();
    long old = scenario.id(3);
    scenario.cluster.loseDisk(scenario.site(3));
    scenario.world.run(5 * SECOND);
    assertThat(findings()).contains(MARGIN).anyMatch(what -> what.startsWith("n3 does not answer"));

    scenario.calls.await(scenario.calls.replace(scenario.site(1), old));
    scenario.world.run(5 * SECOND);
    assertThat(findings())
        .contains(MARGIN, "The new member n3 waits for its node.")
        .noneMatch(what -> what.contains("does not answer"));
    assertThat(health().getChanges().getGroupsLackingReplicaList())
        .containsExactly("default", "a", "b");
    assertThat(
            scenario.cluster.machines.wiring(scenario.site(1).host).members().groupsLackingVoter())
        .isEqualTo(3);

    scenario.cluster.startEmpty(scenario.site(3));
    for (var now = findings(); scenario.voters(1).size() < 3; now = findings()) {
      assertThat(now).contains(MARGIN);
      scenario.world.run(SECOND / 100);
    }
    scenario.settle();
    scenario.world.run(5 * SECOND);
    assertThat(findings()).isEmpty();
  }

  @Test
  void clusterWithASpareVoterGetsNoWarningOfItsMargin() {
    scenario = ChangeScenario.of(5, Raft.PROTOCOL);
    crash(5);
    assertThat(findings()).containsExactly("n5 does not answer.");
    crash(4);
    assertThat(findings()).contains(MARGIN);
  }

  @Test
  void addedNodeIsNoMissingReplica() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(4), false));
    assertThat(findings()).singleElement().asString().endsWith("waits for its node.");
    assertThat(health().getChanges().getGroupsLackingReplicaList()).isEmpty();
  }

  @Test
  void nodeWithoutAMajorityAdvisesNoReplacement() {
    scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    crash(2);
    crash(3);
    assertThat(findings().getFirst()).startsWith("This node reaches no majority.");
    assertThat(health().getFindingsList()).allMatch(finding -> finding.getCommandsCount() == 0);
  }

  @Test
  void replicasCannotMoveWithoutAFurtherNode() {
    scenario = ChangeScenario.placed(3, 3, 600 * SECOND);
    crash(3);
    assertThat(findings())
        .contains("n3 does not answer, and its replicas cannot move to other nodes.");
  }

  @Test
  void replicasMoveIfANodeCanTakeThem() {
    scenario = ChangeScenario.placed(4, 3, 600 * SECOND);
    int down = scenario.voters(GROUP_A).contains(scenario.id(4)) ? 4 : 3;
    crash(down);
    assertThat(findings())
        .contains(
            "n%s does not answer: its replicas move in 9 min, except those of default."
                .formatted(down));
  }
}
