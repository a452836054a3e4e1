package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.SimulatedDisk.Loss;
import io.quorate.simulation.world.Site;
import io.quorate.store.cluster.directory.PlanChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes meet a node that has joined, and is down before it has got a vote.
class UnfinishedJoinTest {
  private static void joinAndDie(ChangeScenario scenario, Site site) {
    scenario.join(site);
    site.host.crash(Loss.EVERYTHING);
  }

  private static ChangeScenario withDeadJoiner() {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    scenario.calls.await(scenario.calls.add(scenario.site(1), scenario.site(4), false));
    joinAndDie(scenario, scenario.site(4));
    scenario.world.run(3 * SECOND);
    return scenario;
  }

  @Test
  void lostVoterLeaves() {
    var scenario = withDeadJoiner();
    var first = scenario.site(1);
    long lost = scenario.id(3);
    scenario.cluster.loseDisk(scenario.site(3));
    scenario.world.run(5 * SECOND);
    scenario.calls.await(scenario.calls.replace(first, lost));
    scenario.join(scenario.site(3));
    scenario.world.run(5 * SECOND);
    assertThat(scenario.voters(GROUP_A))
        .containsExactlyInAnyOrder(scenario.id(1), scenario.id(2), scenario.id(3));

    scenario.site(2).host.crash(Loss.NOTHING);
    scenario.world.run(5 * SECOND);
    scenario.write(first);
  }

  @Test
  void removalOfARunningVoterIsRefusedWithTheReason() {
    var scenario = withDeadJoiner();
    var removal = scenario.beginRemoval(scenario.site(1), scenario.site(3));
    scenario.until("the call ends", removal::isOver);
    assertThat(removal.toString()).contains("n3 keeps its vote until all new nodes have theirs");

    scenario.remove(scenario.site(1), scenario.site(4));
    scenario.remove(scenario.site(1), scenario.site(3));
    scenario.verify();
  }

  @Test
  void twoDeadJoinersDoNotBlockEachOthersRemoval() {
    var scenario = ChangeScenario.of(1, Raft.PROTOCOL);
    var first = scenario.site(1);
    scenario.calls.await(scenario.calls.add(first, scenario.site(2), false));
    var addition = new PlanChange.Add(3, List.of(scenario.site(3).url()), false, 0);
    scenario.propose(first, Node.DEFAULT_GROUP, addition.command());
    joinAndDie(scenario, scenario.site(2));
    joinAndDie(scenario, scenario.site(3));
    scenario.world.run(3 * SECOND);
    scenario.remove(first, scenario.site(2));
    scenario.remove(first, scenario.site(3));
    scenario.verify();
  }

  /// @param isById whether the operator names the lost successor by its id, before its node starts
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatedCommandReplacesOnlyALostSuccessor(boolean isById) {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var calls = scenario.calls;
    var first = scenario.site(1);
    var third = scenario.site(3);
    scenario.cluster.loseDisk(third);
    scenario.world.run(5 * SECOND);
    long successor = calls.await(calls.replace(first, "n3")).getNewId();
    joinAndDie(scenario, third);
    scenario.world.run(3 * SECOND);
    assertThat(calls.await(calls.replace(first, "n3")).getNewId()).isEqualTo(successor);

    scenario.cluster.loseDisk(third);
    if (isById) {
      calls.await(calls.replace(first, successor));
    }
    scenario.cluster.startEmpty(third);
    scenario.world.run(isById ? 0 : SECOND);
    long next = calls.await(calls.replace(first, "n3")).getNewId();
    assertThat(next).isNotEqualTo(successor);
    scenario.until("the empty node joins", () -> scenario.id(3) == next);
    scenario.verify();
  }
}
