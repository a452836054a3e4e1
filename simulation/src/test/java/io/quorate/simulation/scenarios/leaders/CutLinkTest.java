package io.quorate.simulation.scenarios.leaders;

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
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader whose link to one follower is cut hands over to the voter that reaches both.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class CutLinkTest {
  private final ChangeScenario scenario;
  private final World world;
  private final Site leader;
  private final Site follower;
  private final Site witness;

  CutLinkTest(Protocol protocol) {
    scenario =
        new ChangeScenario(
            World.Settings.ofProduction(3, protocol), SimulatedStores.ofProduction());
    world = scenario.world;
    leader = scenario.site(1);
    follower = scenario.site(2);
    witness = scenario.site(3);
    scenario.cluster.found(new TreeMap<>(Map.of("default", protocol.name())));
    world.run(3 * SECOND);
    lead();
  }

  private void lead() {
    scenario.lead(leader, Node.DEFAULT_GROUP);
    world.run(2 * SECOND);
  }

  private void cut(Site from) {
    Sickness.CUT_OUT.strike(world, from.host, follower.host);
  }

  private long timeOfPut() {
    long start = world.timeline().now();
    scenario.calls.await(scenario.put(follower, "default"));
    return world.timeline().now() - start;
  }

  @Test
  void putAtTheFollowerSucceedsWithinHalfASecond() {
    cut(leader);

    assertThat(timeOfPut()).isLessThan(500 * MILLISECOND);
    assertThat(world.leader()).isSameAs(witness.host);
    world.run(30 * SECOND);
    assertThat(world.leader()).isSameAs(witness.host);
  }

  @Test
  void followerThatHearsNobodyMovesNoLeader() {
    var terms = scenario.cluster.checker.highestTerms();

    cut(leader);
    cut(witness);
    world.run(2 * SECOND);

    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
  }

  /// @param healthySeconds with 2, the report of the first cut has not expired at the second one
  @ParameterizedTest
  @ValueSource(ints = {2, 20})
  void secondCutWaitsForTheTimeout(int healthySeconds) {
    cut(leader);
    timeOfPut();
    world.network().heal();
    world.run(healthySeconds * SECOND);
    lead();

    cut(leader);

    world.run(2 * SECOND);
    assertThat(world.leader()).isSameAs(leader.host);
    world.run(6 * SECOND);
    assertThat(world.leader()).isSameAs(witness.host);
  }

  @Test
  void stateOfTheLeaderFollowsTheLink() {
    var health = nodeOf(follower.host).health();
    assertThat(health.of(leader.host.nodeId())).isEqualTo(State.HEALTHY);

    cut(leader);
    world.run(500 * MILLISECOND);
    assertThat(health.of(leader.host.nodeId())).isEqualTo(State.SILENT);
    assertThat(health.of(witness.host.nodeId())).isEqualTo(State.HEALTHY);

    world.network().heal();
    world.run(20 * SECOND);
    assertThat(health.of(leader.host.nodeId())).isEqualTo(State.HEALTHY);
  }
}
