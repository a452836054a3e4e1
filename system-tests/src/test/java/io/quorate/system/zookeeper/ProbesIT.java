package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.server.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The probes of operators, at all ports of a node.
class ProbesIT {
  private static final int ROUNDS = 30;

  /// Sends a request and ends its side of the connection, as `nc -N` does.
  static String halfClosing(int port, String request) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String get(String path) {
    return "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n".formatted(path);
  }

  private static String post(String path, String body) {
    return "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %s\r\n\r\n%s"
        .formatted(path, body.length(), body);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void clientThatEndsItsSideIsAnsweredAtEachPort(int loops) throws Exception {
    int metrics = FreePorts.next();
    try (var cluster =
        TreeCluster.withGroup(
            1,
            "half-close-" + loops,
            "--client-loops=" + loops,
            "--listen-metrics-urls=http://127.0.0.1:" + metrics)) {
      int client = cluster.nodes.clientPort(1);
      var put = post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
      var range = post("/v3/kv/range", "{\"key\":\"YQ==\"}");
      var renewal = post("/v3/lease/keepalive", "{\"ID\":7}");
      for (int round = 0; round < ROUNDS; round++) {
        assertThat(halfClosing(cluster.port(1), "isro")).isEqualTo("rw");
        for (int port : List.of(client, metrics)) {
          assertThat(halfClosing(port, get("/health"))).contains("\"health\":\"true\"");
          assertThat(halfClosing(port, get("/readyz"))).startsWith("HTTP/1.1 200");
          assertThat(halfClosing(port, get("/metrics"))).contains("etcd_server_has_leader 1");
        }
        assertThat(halfClosing(client, get("/console/"))).contains("</html>");
        assertThat(halfClosing(client, put + range)).contains("\"value\":\"Yg==\"");
        assertThat(halfClosing(client, renewal)).contains("\"ID\":\"7\"");
      }
    }
  }

  /// One of the three nodes has no replica. The tree stops with either of the other two.
  @Test
  void nodeWithoutTheReplicaIsReadyOnlyWhileItTakesClients() throws Exception {
    try (var cluster = new TreeCluster(3, "ready")) {
      cluster.nodes.command("group", "create", TreeCluster.GROUP, "--replicas=2").success();
      IntStream.rangeClosed(1, 3).forEach(cluster::awaitServing);
      var voters = new ArrayList<>(List.of(1, 2, 3));
      int forwarding = 1;
      while (!cluster.ask(forwarding, "srvr").contains("Mode: observer")) {
        forwarding++;
      }
      int probed = forwarding;
      voters.removeIf(node -> node == probed);
      try (var session = new RawSession(cluster.port(probed))) {
        assertThat(session.id()).isNotZero();
        await()
            .untilAsserted(() ->
                assertThat(cluster.ask(probed, "srvr"))
                    .contains("Received: 1\nSent: 1\nConnections: 1\n", "Node count: 4"));
      }

      cluster.nodes.kill(voters.getFirst());
      await("no quorum").until(() -> cluster.ask(probed, "isro").equals("null"));
      assertThat(cluster.ask(probed, "srvr")).contains("not currently serving");
      cluster.start(voters.getFirst());
      cluster.awaitServing(probed);

      voters.forEach(cluster.nodes::kill);
      await("no replica").until(() -> cluster.ask(probed, "isro").equals("null"));
    }
  }
}
