package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import org.junit.jupiter.api.Test;

/// What a program and the command say when nodes are killed. `ClientDiagnosisTest` has more cases.
class OutageIT {

  @Test
  void errorsNameTheCause() throws Exception {
    try (var cluster = Cluster.of(3, "outage").startAll();
        var quorate = QuorateClient.connect(cluster.endpoints()).within(PATIENCE);
        var survivor = QuorateClient.connect(cluster.endpoint(3))) {
      cluster.kill(1);
      cluster.kill(2);
      await()
          .atMost(PATIENCE)
          .until(() -> survivor.status().replicas().getFirst().leaderNodeId() == 0);

      var write = quorate.async().put("k", "v");
      assertThatThrownBy(quorate.counter("visitors")::incrementAndGet)
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessage("etcdserver: request timed out; no quorum: 2 of 3 nodes cannot be reached");
      assertThatThrownBy(write::join)
          .cause()
          .isInstanceOf(QuorateException.Refused.class)
          .hasMessageEndingWith("no quorum: 2 of 3 nodes cannot be reached");

      cluster.kill(3);
      var get = Cluster.run(Cluster.quorate("get", "k", "--endpoints=" + cluster.endpoints()));
      assertThat(get.err())
          .contains("connection refused; none of 3 nodes answers. Is a node running there?");
    }
  }
}
