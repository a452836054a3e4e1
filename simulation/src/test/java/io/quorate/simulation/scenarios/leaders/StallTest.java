package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// After a pause, a node handles received messages before timeouts.
@ParameterizedClass
@MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
class StallTest {
  private final Scenario scenario;
  private final World world;

  StallTest(Protocol protocol) {
    scenario = Scenario.ofThree(protocol);
    world = scenario.world;
  }

  private long begin() {
    scenario.begin();
    return Scenario.nodeOf(scenario.leader()).group().leadership().term();
  }

  private void theLeaderStays(SimulatedHost before, long term) {
    assertThat(world.leader()).isSameAs(before);
    for (var host : world.hosts()) {
      assertThat(Scenario.nodeOf(host).group().leaderChanges())
          .as("leaders that were found")
          .isOne();
      assertThat(Scenario.nodeOf(host).group().leadership().term()).isEqualTo(term);
    }
  }

  /// The followers have answered in time, but the leader has not read their answers yet.
  @Test
  void leaderSurvivesAFlushOfAnElectionTimeout() {
    long term = begin();
    var leader = scenario.leader();
    leader.stallNextFlush(SECOND + 20 * MILLISECOND);
    Scenario.write(leader);
    world.run(3 * SECOND);
    theLeaderStays(leader, term);
  }

  @ParameterizedTest
  @ValueSource(longs = {SECOND, 3 * SECOND, 10 * SECOND})
  void followerWithASlowFlushKeepsItsLeader(long nanos) {
    long term = begin();
    var leader = scenario.leader();
    scenario.follower().stallNextFlush(nanos);
    Scenario.write(leader);
    world.run(12 * SECOND);
    theLeaderStays(leader, term);
  }

  @ParameterizedTest
  @ValueSource(longs = {SECOND, 3 * SECOND, 10 * SECOND})
  void pausedFollowerKeepsItsLeader(long nanos) {
    long term = begin();
    var leader = scenario.leader();
    scenario.follower().pause(nanos);
    world.run(12 * SECOND);
    theLeaderStays(leader, term);
  }
}
