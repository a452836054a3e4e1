package io.quorate.simulation.scenarios.users;

import static io.quorate.simulation.scenarios.fixtures.ChangeScenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.errors.Failure;
import io.quorate.base.accounts.Prices;
import io.quorate.consensus.raft.Raft;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.ChangeScenario;
import io.quorate.simulation.world.SimulatedStores;
import java.util.ArrayList;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class UnequalHeapsTest {
  @Test
  void leasesAreBoundedByTheReplicaWithTheLeastMemory() {
    long small = SimulatedStores.CLIENT_BYTES / 8;
    var scenario = ChangeScenario.of(3, Raft.PROTOCOL);
    scenario.cluster.machines.limitingClientsTo(small);
    scenario.restart(scenario.site(3));
    scenario.world.run(5 * SECOND);

    var grant = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    var outcomes = new ArrayList<String>();
    for (int second = 0; second < 15; second++) {
      for (int i = 0; i < 100; i++) {
        var reply = Rpc.Reply.of(_ -> outcomes.add("ok"), why -> outcomes.add(why.text()));
        scenario.cluster.caller.call(
            scenario.site(1).host,
            "etcdserverpb.Lease/LeaseGrant",
            Rpc.Metadata.NONE,
            grant,
            reply);
      }
      scenario.world.run(SECOND);
    }

    assertThat(outcomes).hasSize(1_500).containsOnly("ok", Failure.TOO_MANY_LEASES.text());
    assertThat(Collections.frequency(outcomes, "ok") * Prices.LEASE_BYTES)
        .isBetween(small / 4, small / 3);
  }
}
