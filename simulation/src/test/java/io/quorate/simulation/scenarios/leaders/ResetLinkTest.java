package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import org.junit.jupiter.api.Test;

class ResetLinkTest {
  /// With only one group, followers send nothing to each other, so only the hello on the new link
  /// shows that the other follower is up.
  @Test
  void followerCountsAsUpAgainAfterItsLinkWasReset() {
    var scenario = Scenario.ofThree(Raft.PROTOCOL);
    scenario.begin();
    var followers = scenario.followers();
    var sender = followers.getFirst();
    var receiver = followers.getLast();

    scenario.world.network().reset(sender.id(), receiver.id());
    scenario.world.run(3 * SECOND);

    assertThat(Scenario.nodeOf(receiver).isReachable(sender.nodeId())).isTrue();
  }
}
