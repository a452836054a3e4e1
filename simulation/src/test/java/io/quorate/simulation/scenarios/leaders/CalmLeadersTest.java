package io.quorate.simulation.scenarios.leaders;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.nodeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Protocol;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.scenarios.fixtures.Variants;
import io.quorate.simulation.trials.SicknessTrial.Sickness;
import io.quorate.simulation.world.Regions;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.World;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/// The balancer hands no group to a node that would soon have to give it back.
@ParameterizedClass
@Variants.OneProtocol
@Tag("slow")
class CalmLeadersTest {
  private final ChangeScenario scenario;
  private final World world;

  /// The nodes to which the balancer has handed a group.
  private final Set<Long> receivers = new TreeSet<>();

  CalmLeadersTest(Protocol protocol) {
    scenario =
        new ChangeScenario(
            World.Settings.ofProduction(3, protocol), SimulatedStores.ofProduction());
    world = scenario.world;
    var groups = new TreeMap<String, String>();
    List.of("default", "g1", "g2", "g3", "g4", "g5")
        .forEach(name -> groups.put(name, protocol.name()));
    scenario.cluster.found(groups);
    world.run(10 * SECOND);
    for (var site : scenario.cluster.sites(Site.Use.MEMBER)) {
      nodeOf(site.host).groups().forEach(group -> group.onElectionEvent(this::onEvent));
    }
  }

  private void onEvent(ElectionEvent event) {
    if (event instanceof ElectionEvent.HandedOver handOver) {
      receivers.add(handOver.to().node());
    }
  }

  /// Places the nodes in three regions. The third node counts as remote, but would not if the other
  /// two were 10 ms further apart.
  private void spread() {
    var regions = Regions.ofMillis(30, 80, 100);
    var ids = scenario.cluster.sites().stream().map(site -> site.host.id()).toList();
    world
        .network()
        .apart((one, other) -> regions.between(ids.indexOf(one), ids.indexOf(other)) / 2);
    world.run(30 * SECOND);
  }

  private Runnable overestimate(int from, int to, long millis) {
    return world
        .network()
        .overestimate(
            scenario.site(from).host.id(), scenario.site(to).host.id(), millis * MILLISECOND);
  }

  private boolean getsGroupWithin(SimulatedHost host, long nanos) {
    return world.runUntil(() -> receivers.contains(host.id()), 10 * MILLISECOND, nanos);
  }

  @Test
  void nodeThatHasBegunToLagGetsNoGroup() {
    var host = scenario.site(1).host;
    host.throttle(200 * MILLISECOND);
    world.run(2 * SECOND);

    var node = nodeOf(host);
    host.onLoop(() -> node.groups().forEach(node.handOvers()::resign));

    assertThat(getsGroupWithin(host, 10 * SECOND)).isFalse();
  }

  @Test
  void nodeThatWasSlowGetsItsGroupsBackAfterAMinute() {
    var host = scenario.site(1).host;
    host.throttle(200 * MILLISECOND);
    world.run(10 * SECOND);

    host.heal();

    assertThat(getsGroupWithin(host, 60 * SECOND)).isFalse();
    assertThat(getsGroupWithin(host, 15 * SECOND)).isTrue();
  }

  /// A host that was silent gets its groups back only later, because its links may lose packets,
  /// which the pings do not show yet.
  @Test
  void hostThatWasSilentGetsItsGroupsBackLater() {
    var host = scenario.site(1).host;
    for (var group : scenario.cluster.groups()) {
      scenario.calls.await(scenario.calls.put(scenario.site(1), group, "awake", ""));
    }
    world.network().showLags(false);

    Sickness.SILENT_HOST.strike(world, host, scenario.site(2).host);
    world.run(500 * MILLISECOND);
    world.network().heal();

    assertThat(getsGroupWithin(host, 3 * SECOND)).isFalse();
    assertThat(getsGroupWithin(host, 10 * SECOND)).isTrue();
  }

  @Test
  void endsOfALinkDisagree() {
    spread();
    var terms = scenario.cluster.checker.highestTerms();

    overestimate(1, 2, 50);
    world.run(60 * SECOND);

    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
  }

  @Test
  void roundTripWavers() {
    spread();
    var terms = scenario.cluster.checker.highestTerms();

    for (int i = 0; i < 3; i++) {
      var ends = List.of(overestimate(1, 2, 20), overestimate(2, 1, 20));
      world.run(10 * SECOND);
      ends.forEach(Runnable::run);
      world.run(10 * SECOND);
    }

    assertThat(scenario.cluster.checker.highestTerms()).isEqualTo(terms);
  }
}
