package io.quorate.simulation.scenarios.leases;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrantResponse;
import io.quorate.base.Bytes;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.messages.LeaseState;
import io.quorate.node.requests.Callback;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.Site;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// A long lease keeps its remaining time when the leader changes.
class LongLeaseTest {
  private static final long LEASE = 7;

  private final ChangeScenario scenario = ChangeScenario.of(3, Raft.PROTOCOL);
  private final Site site = scenario.site(1);

  private void grant(long ttlSeconds) {
    var request = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(ttlSeconds);
    scenario.calls.await(
        scenario.calls.call(
            site, "a", "etcdserverpb.Lease/LeaseGrant", request, LeaseGrantResponse.parser()));
  }

  private long secondsLeft(boolean renews) {
    var answers = new ArrayList<LeaseState>();
    site.host.onLoop(() ->
        scenario
            .group(site, GROUP_A)
            .askLessor(renews, LEASE, Bytes.EMPTY, Callback.of(answers::add, _ -> {})));
    scenario.until("the lessor answers", () -> !answers.isEmpty());
    return answers.getFirst().remainingNanos() / SECOND;
  }

  private void restartAll() {
    scenario.cluster.sites(Site.Use.MEMBER).forEach(scenario::restart);
    scenario.world.run(4 * SECOND);
  }

  @Test
  void newLeaderCountsTheUsedTime() {
    grant(3_600);
    scenario.world.run(65 * SECOND);

    restartAll();

    assertThat(secondsLeft(false)).isBetween(3_600L - 69, 3_600L - 45);
  }

  @Test
  void newLeaderKnowsTheLastRenewal() {
    grant(120);
    scenario.world.run(45 * SECOND);
    assertThat(secondsLeft(true)).isEqualTo(120);

    restartAll();

    assertThat(secondsLeft(false)).isGreaterThanOrEqualTo(120 - 5);
  }

  @Test
  void imageCarriesTheUsedTime() {
    var lagging = scenario.site(2);
    lagging.host.switchOff();
    scenario.world.run(3 * SECOND);
    grant(3_600);
    scenario.world.run(35 * SECOND);
    secondsLeft(true);
    scenario.fill(site, "a", 30);
    scenario.world.run(25 * SECOND);

    lagging.host.switchOn();

    scenario.cluster.checkEqual();
    assertThat(scenario.cluster.stores("a"))
        .allMatch(store -> store.leases().usedSeconds(LEASE) == 20);
  }

  @Test
  void shortLeaseCostsNoWrites() {
    grant(119);
    long applied = scenario.group(site, GROUP_A).replica().applied();

    scenario.world.run(25 * SECOND);
    secondsLeft(true);

    assertThat(scenario.group(site, GROUP_A).replica().applied()).isEqualTo(applied);
  }
}
