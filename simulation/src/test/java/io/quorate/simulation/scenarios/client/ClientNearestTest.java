package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static io.quorate.simulation.scenarios.fixtures.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.MemberListRequest;
import io.quorate.client.core.View;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import org.junit.jupiter.api.Test;

/// The Java client finds the nearest of its endpoints.
class ClientNearestTest extends ClientScenario {
  private static final long FAR = 100 * MILLISECOND;

  private int probes;

  private void onlyNear(SimulatedHost near) {
    scenario.world.hosts().forEach(host -> client.network().apart(host, host == near ? 0 : FAR));
  }

  /// Reads for some seconds.
  ///
  /// @return how long the last read took
  private long readFor(int seconds) {
    long took = 0;
    for (int i = 0; i < 2 * seconds; i++) {
      run(SECOND / 2);
      long start = now();
      get(client, View.DEFAULT, "key");
      took = now() - start;
    }
    return took;
  }

  @Test
  void leavesAFarFirstEndpoint() {
    onlyNear(scenario.followers().getLast());
    assertThat(readFor(1)).isGreaterThan(FAR);
    assertThat(readFor(8)).isLessThan(FAR / 10);
  }

  @Test
  void returnsToItsNodeAfterARestart() {
    onlyNear(first);
    readFor(1);
    first.crash(SimulatedDisk.Loss.NOTHING);
    assertThat(readFor(8)).isGreaterThan(FAR);
    first.start();
    assertThat(readFor(12)).isLessThan(FAR / 10);
  }

  @Test
  void avoidsANearNodeWithoutAQuorum() {
    var near = scenario.followers().getLast();
    onlyNear(near);
    scenario.cutOff(near);
    for (int i = 0; i < 15; i++) {
      assertThat(readFor(1)).isLessThan(2 * FAR);
    }
  }

  @Test
  void measuresNothingNextToItsNode() {
    onlyNear(first);
    readFor(1);
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              @Override
              public void onRequest(Object request, Rpc.Metadata metadata) {
                probes += request instanceof MemberListRequest ? 1 : 0;
              }
            });
    readFor(12);
    assertThat(probes).isZero();
  }
}
