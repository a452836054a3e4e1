package io.quorate.system.commands;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedCluster;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import io.quorate.system.Relay;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands reach a node behind an endpoint that is silent and one that refuses connections.
/// Commands that report on each endpoint, such as `status`, name these as problems instead.
class FailOverIT {
  private static EmbeddedCluster cluster;
  private static Relay silent;
  private static String dead;

  @BeforeAll
  static void start() throws IOException {
    cluster = EmbeddedCluster.start();
    silent = new Relay(cluster.addresses().getFirst());
    silent.cut();
    dead = "127.0.0.1:" + FreePorts.next();
    try (var client = cluster.connect()) {
      client.put("key", "stored");
      client.leases().grant(3600, 1);
      client.leases().grant(3600, 2);
      client.groups().create("old");
    }
  }

  @AfterAll
  static void stop() throws IOException {
    silent.close();
    cluster.close();
  }

  private static List<String> command(String typed) {
    var endpoints = String.join(",", silent.endpoint(), dead, cluster.addresses().getFirst());
    var words = Cluster.quorate("--endpoints=" + endpoints, "--timeout=" + PATIENCE_SECONDS);
    words.addAll(
        List.of(typed.split(" ", typed.startsWith("txn") ? 2 : 0))); // an operation is one word
    return words;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put a b",
        "get key",
        "del a",
        "txn --then=put a b",
        "txn list",
        "lease grant 600",
        "lease timetolive 1",
        "lease keep-alive 1 --once",
        "lease revoke 2",
        "lease list",
        "lock job true",
        "locks",
        "elect job me -- true",
        "compact 1",
        "member list",
        "move-leader n1",
        "group create new",
        "group list",
        "group delete old",
        "alarm list",
        "alarm disarm"
      })
  @Execution(ExecutionMode.CONCURRENT)
  void commandSucceeds(String typed) throws Exception {
    var ran = Cluster.run(command(typed));
    assertThat(ran.exit()).as(ran.err()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "watch key --rev 2, stored",
    "elect other --listen, no leader",
    "lease keep-alive 1, 3600"
  })
  void streamBegins(String typed, String expected) throws Exception {
    try (var stream = new Follow(command(typed))) {
      stream.await(expected);
    }
  }

  @Test
  void listenerWithoutANodeSaysWhy() throws Exception {
    var ran = Cluster.run(Cluster.quorate("elect", "job", "--listen", "--endpoints=" + dead));
    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("cannot connect to " + dead);
  }
}
