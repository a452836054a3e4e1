package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.Site;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes lag behind a change of era.
class EraBorderTest {
  /// The reader has missed the stop-sign, and asks the leader that the next era has removed.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void formerLeaderConfirmsNoRead(Protocol protocol) {
    var scenario = ChangeScenario.of(5, protocol);
    var first = scenario.site(1);
    var reader = scenario.site(4);
    var former = scenario.site(5);
    scenario.calls.await(
        scenario.calls.switchGroup(first, ChangeScenario.switching("b", protocol.name())));
    scenario.lead(first, Node.DEFAULT_GROUP);
    scenario.lead(former, GROUP_A);
    var cuts = Stream.of(1, 2, 3).map(each -> scenario.cut(scenario.site(each), reader)).toList();
    var leaving = scenario.group(former, GROUP_A).replica();
    // The reader's clock almost stops, so that it still follows its leader during the read.
    reader.host.clock().drift(-990_000);
    var fromFormer = scenario.cut(former, reader);
    scenario.planRemoval(first, former);
    // The former leader must not learn that the new era is confirmed, or it would delete its
    // replica.
    scenario.world.runUntil(leaving::hasLeft, SECOND / 100_000, 5 * SECOND);
    scenario.withhold(former, Node.DEFAULT_GROUP);
    Stream.of(1, 2, 3).forEach(each -> scenario.cut(scenario.site(each), former));
    scenario.until("the leader has left", () -> scenario.voters(GROUP_A).size() == 4);
    scenario.calls.await(scenario.put(first, "a"));

    assertThat(scenario.group(reader, GROUP_A).leadership().leader()).isEqualTo(leaving.id());
    reader.host.clock().drift(0);
    fromFormer.run();
    var read = scenario.calls.readAll(reader, "a");
    scenario.world.run(2 * SECOND);
    assertThat(scenario.group(reader, GROUP_A).replica().era().voters()).hasSize(4);
    cuts.forEach(Runnable::run);
    assertThat(scenario.calls.await(read).getCount()).isEqualTo(scenario.keys(first, "a").size());
  }

  /// The node restarts alone, so only its own disk can have the entries before the stop-sign.
  @ParameterizedTest
  @MethodSource("io.quorate.simulation.scenarios.fixtures.Scenario#protocols")
  void replicaThatFetchesAStopSignKeepsTheEntriesBeforeIt(Protocol protocol) {
    var scenario = ChangeScenario.of(3, protocol);
    var first = scenario.site(1);
    var lagging = scenario.site(3);
    scenario.lead(first, Node.DEFAULT_GROUP);
    scenario.lead(first, GROUP_A);
    var cuts = cutOff(scenario, lagging);
    for (int i = 0; i < 3; i++) {
      scenario.calls.await(scenario.put(first, "a"));
    }
    long era = scenario.cluster.checker.era(GROUP_A).number();
    scenario.calls.switchGroup(first, ChangeScenario.switching("a", protocol.name()));
    scenario.until("the era ends", () -> scenario.cluster.checker.era(GROUP_A).number() > era);

    cuts.forEach(Runnable::run);
    scenario.until(
        "the node that lags enters the next era",
        () -> scenario.group(lagging, GROUP_A).replica().era().number() > era);
    cutOff(scenario, lagging);
    scenario.world.run(SECOND / 10); // its journal becomes durable
    scenario.restart(lagging);
    scenario.world.run(SECOND);

    var restarted = scenario.group(lagging, GROUP_A).replica();
    assertThat(restarted.era().number()).isGreaterThan(era);
    assertThat(restarted.applied()).isGreaterThanOrEqualTo(restarted.era().base());
  }

  /// @return actions that restore the links
  private static List<Runnable> cutOff(ChangeScenario scenario, Site site) {
    return Stream.of(scenario.site(1), scenario.site(2))
        .flatMap(other -> Stream.of(scenario.cut(site, other), scenario.cut(other, site)))
        .toList();
  }

  @Test
  void leaderWithAnEarlierDirectoryUndoesNoSwitch() {
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    var first = scenario.site(1);
    var lagging = scenario.site(3);
    scenario.calls.await(scenario.calls.switchGroup(first, ChangeScenario.switching("b", "raft")));
    scenario.lead(first, Node.DEFAULT_GROUP);
    scenario.lead(first, GROUP_A);
    scenario.world.run(SECOND);
    scenario.withhold(lagging, Node.DEFAULT_GROUP);
    scenario.calls.await(scenario.calls.switchGroup(first, ChangeScenario.switching("a", "raft")));
    var switched = scenario.cluster.checker.era(GROUP_A);

    var target = scenario.group(lagging, GROUP_A);
    first.host.onLoop(() -> scenario.group(first, GROUP_A).transferTo(target.replica().id()));
    scenario.until("the node that lags leads", target::isLeader);
    scenario.world.run(3 * SECOND);
    assertThat(scenario.cluster.checker.era(GROUP_A)).isEqualTo(switched);
  }
}
