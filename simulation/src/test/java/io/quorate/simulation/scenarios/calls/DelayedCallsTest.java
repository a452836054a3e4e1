package io.quorate.simulation.scenarios.calls;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.CreateGroupResponse;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.simulation.scenarios.fixtures.GroupFixture;
import io.quorate.simulation.scenarios.fixtures.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayedCallsTest extends GroupFixture {
  private final List<String> lines;

  DelayedCallsTest() {
    super(Scenario.ofThree(Raft.PROTOCOL));
    lines = scenario.logSlowCalls(new SlowCalls.Thresholds(300 * MILLISECOND, 100 * MILLISECOND));
  }

  @Test
  void putIsLoggedOnlyIfItIsSlowBeyondTheDelay() {
    var request = CreateGroupRequest.newBuilder().setName("a").setLocalReadsMillis(500).build();
    done(call(0, "default", "quorate.v1.Groups/Create", request, CreateGroupResponse.parser()));
    world.run(3 * SECOND);
    put(0, "a", "delayed");
    assertThat(lines).noneMatch(line -> line.contains("KV/Put"));

    world.hosts().forEach(host -> host.slowFlushes(400 * MILLISECOND));
    put(0, "a", "slow");
    assertThat(lines).anyMatch(line -> line.contains("KV/Put"));
  }
}
