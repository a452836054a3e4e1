package io.quorate.simulation.scenarios.client;

import static io.quorate.simulation.scenarios.fixtures.Scenario.MILLISECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.PutRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.client.core.View;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.scenarios.fixtures.ClientScenario;
import io.quorate.simulation.workloads.clients.ClientNetwork;
import org.junit.jupiter.api.Test;

/// The Java client in a group with local reads.
class ClientLocalReadsTest extends ClientScenario {
  private static final View CONFIG = View.DEFAULT.inGroup("config");

  private int sentPuts;

  @Test
  void delayedWriteDoesNotLookLikeASilentNode() {
    var creation =
        CreateGroupRequest.newBuilder().setName("config").setLocalReadsMillis(400).build();
    result(other.call(View.DEFAULT, task -> task.write(GroupsGrpc.getCreateMethod(), creation)));
    result(put(client, CONFIG, "key", "first"));
    for (int i = 0; i < 50; i++) {
      get(client, CONFIG, "key");
    }
    client
        .network()
        .tap(
            new ClientNetwork.Tap() {
              @Override
              public void onRequest(Object request, Rpc.Metadata metadata) {
                sentPuts += request instanceof PutRequest ? 1 : 0;
              }
            });

    long start = now();
    result(put(client, CONFIG, "key", "second"));

    assertThat(now() - start).isGreaterThan(400 * MILLISECOND);
    assertThat(sentPuts).isOne();
  }
}
