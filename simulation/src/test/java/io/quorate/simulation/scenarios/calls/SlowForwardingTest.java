package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.calls.SlowCallsTest.USUAL;
import static io.quorate.simulation.scenarios.calls.SlowCallsTest.millisIn;
import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlowForwardingTest {
  @Test
  void forwardedCallIsLoggedAtBothNodes() {
    var scenario = new ChangeScenario(4, Raft.PROTOCOL);
    var lines = new ArrayList<Map.Entry<Long, String>>();
    scenario.cluster.machines.logSlowCalls(
        USUAL, (host, line) -> lines.add(Map.entry(host.nodeId(), line)));
    scenario.cluster.useZones(0);
    scenario.cluster.found(ChangeScenario.groups(Raft.PROTOCOL), Map.of("a", 3, "b", 3));
    scenario.world.run(5 * SECOND);
    scenario.settle();
    var outside = scenario.without(ChangeScenario.GROUP_A).getFirst();
    scenario.with(ChangeScenario.GROUP_A).forEach(site -> site.host.slowFlushes(400 * MILLISECOND));
    lines.clear();

    var put = scenario.calls.await(scenario.calls.put(outside, "a", "k", "v"));

    long server = put.getHeader().getMemberId();
    var name = requireNonNull(outside.host.node()).members().label(server);
    assertThat(lines).extracting(Map.Entry::getKey).containsExactly(server, outside.host.nodeId());
    assertThat(millisIn("consensus", lines.getFirst().getValue())).isGreaterThan(390);
    assertThat(millisIn("forwarded to " + name, lines.getLast().getValue())).isGreaterThan(390);
  }
}
