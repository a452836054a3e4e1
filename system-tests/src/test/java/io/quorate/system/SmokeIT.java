package io.quorate.system;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.node.settings.Protocols;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Uses the built product once from end to end: three processes, a group for each protocol, a lock,
/// a transaction across the groups, and the `quorate` command.
@Tag(Suite.SMOKE)
class SmokeIT {
  private static void writeToAllGroups(QuorateClient client, String value) {
    client.atomically(transaction -> {
      Protocols.names().forEach(group -> transaction.in(group).put("key", value));
      return value;
    });
  }

  private static void assertInAllGroups(QuorateClient client, String value) {
    for (var group : Protocols.names()) {
      assertThat(client.inGroup(group).get("key").orElseThrow().value()).hasToString(value);
    }
  }

  @Test
  void clusterKeepsDataAndLocksWhileNodesAreKilled() throws Exception {
    try (var cluster = Cluster.of(3, "smoke").startAll();
        var patient = cluster.connect();
        var rival = cluster.connect()) {
      var client = patient.within(PATIENCE);
      Protocols.names().forEach(protocol -> client.groups().create(protocol, protocol));
      writeToAllGroups(client, "before");
      try (var held = client.lock("job").acquire()) {
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        assertInAllGroups(client, "before");
        assertThat(rival.lock("job").tryAcquire(Duration.ZERO)).isEmpty();
        held.guarded().put("owner", "first");
        writeToAllGroups(client, "after");

        cluster.start(leader);
        cluster.awaitReady(leader);
        cluster.kill(leader % 3 + 1);
        assertInAllGroups(client, "after");
      }
      assertThat(cluster.command("get", "owner").success()).contains("first");
    }
  }
}
