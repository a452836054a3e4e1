package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.nodeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.node.Node;
import io.quorate.node.PeerHealth.State;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.trials.SicknessTrial.Sickness;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedNetwork.Acknowledgements;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// Followers abandon a leader within a few heartbeats if its host acknowledges no packets, but not
/// if its process is only paused.
@ParameterizedClass
@Variants.OneProtocol
class SilentHostTest {
  private static final long FEW_HEARTBEATS = 350 * MILLISECOND;

  private final ChangeScenario scenario;
  private final World world;
  private final SimulatedHost leader;
  private final Site follower;

  SilentHostTest(Protocol protocol) {
    scenario = ChangeScenario.of(3, protocol);
    world = scenario.world;
    scenario.lead(scenario.site(1), Node.DEFAULT_GROUP);
    leader = scenario.site(1).host;
    follower = scenario.site(2);
  }

  private State stateOfLeader() {
    return nodeOf(follower.host).health().of(leader.id());
  }

  private void fallSilent() {
    Sickness.SILENT_HOST.strike(world, leader, follower.host);
  }

  private void acknowledge(Site from, Acknowledgements how) {
    world.network().acknowledge(from.host.id(), leader.id(), how);
  }

  private long timeOfPut(String group) {
    long start = world.timeline().now();
    scenario.calls.await(scenario.put(follower, group));
    return world.timeline().now() - start;
  }

  /// @return whether the follower takes the leader for silent meanwhile
  private boolean pauseLeader(long nanos) {
    scenario.calls.await(scenario.put(follower, "default"));
    leader.pause(nanos);
    boolean isSilent = world.runUntil(() -> stateOfLeader() == State.SILENT, MILLISECOND, nanos);
    world.run(2 * SECOND);
    return isSilent;
  }

  @Test
  void writesResumeWithinAFewHeartbeats() {
    var reasons = new ArrayList<String>();
    for (int site : List.of(2, 3)) {
      scenario
          .group(scenario.site(site), Node.DEFAULT_GROUP)
          .onElectionEvent(event -> reasons.add(event.describe(_ -> "n")));
    }

    fallSilent();

    assertThat(timeOfPut("default")).isLessThan(FEW_HEARTBEATS);
    assertThat(reasons).anyMatch(line -> line.endsWith("the host of leader n does not answer"));
  }

  @Test
  void pausedLeaderStays() {
    var terms = scenario.cluster.checker.highestTerms();

    assertThat(pauseLeader(700 * MILLISECOND)).isFalse();

    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
  }

  @Test
  void behindAProxyTheElectionTimeoutApplies() {
    acknowledge(follower, Acknowledgements.ALWAYS);
    acknowledge(scenario.site(3), Acknowledgements.ALWAYS);

    fallSilent();

    assertThat(timeOfPut("default")).isBetween(900 * MILLISECOND, 4 * SECOND);
  }

  @Test
  void falseAlarmOfOneFollowerCostsNoTerm() {
    acknowledge(follower, Acknowledgements.NEVER);
    var terms = scenario.cluster.checker.highestTerms();

    assertThat(pauseLeader(400 * MILLISECOND)).isTrue();

    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
    assertThat(stateOfLeader()).isNotEqualTo(State.SILENT);
    assertThat(timeOfPut("default")).isLessThan(20 * MILLISECOND);
  }

  @Test
  void falseAlarmDoublesThePatience() {
    acknowledge(follower, Acknowledgements.NEVER);

    assertThat(pauseLeader(250 * MILLISECOND)).isTrue();
    assertThat(pauseLeader(250 * MILLISECOND)).isFalse();
    assertThat(pauseLeader(350 * MILLISECOND)).isTrue();
  }

  @Test
  void sleepingGroupLearnsOfTheSilenceWithItsNextRequest() {
    scenario.lead(scenario.site(1), GROUP_A);
    var replica = scenario.group(follower, GROUP_A).replica();
    scenario.until("the group sleeps", replica::isAsleep);
    world.run(10 * MILLISECOND); // at the other follower too

    fallSilent();
    world.run(FEW_HEARTBEATS);

    assertThat(replica.isAsleep()).isTrue();
    assertThat(timeOfPut("a")).isLessThan(150 * MILLISECOND);
  }
}
