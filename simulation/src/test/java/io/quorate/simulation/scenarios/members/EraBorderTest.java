package io.quorate.simulation.scenarios.members;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.GROUP_A;
import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.Protocol;
import io.quorate.consensus.raft.Raft;
import io.quorate.node.Node;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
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
    var fromFormer = scenario.cut(former, reader);
    scenario.planRemoval(first, former);
    scenario.until("the leader has left", () -> scenario.voters(GROUP_A).size() == 4);
    scenario.withhold(former, Node.DEFAULT_GROUP); // so that it keeps its replica
    scenario.calls.await(scenario.put(first, "a"));

    fromFormer.run();
    var read = scenario.calls.readAll(reader, "a");
    scenario.world.run(2 * SECOND);
    cuts.forEach(Runnable::run);
    assertThat(scenario.calls.await(read).getCount()).isEqualTo(scenario.keys(first, "a").size());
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
