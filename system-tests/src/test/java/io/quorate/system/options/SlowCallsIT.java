package io.quorate.system.options;

import static io.quorate.system.LocalNodes.await;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.LocalNodes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The thresholds for slow calls. At a nanosecond, each call exceeds them.
class SlowCallsIT {
  @Test
  void callsThroughEachDoorAreLogged() throws Exception {
    var tree = "127.0.0.1:" + FreePorts.next();
    try (var cluster = Cluster.of(1, "slow-calls")) {
      cluster.start(
          1,
          "--warning-unary-request-duration=0.001us",
          "--warning-apply-duration=1h",
          "--log-format=json",
          "--listen-zookeeper-urls=tcp://%s/tree".formatted(tree));
      cluster.awaitReady(1);
      try (var client = cluster.connect()) {
        client.within(PATIENCE).groups().create("tree");
        var wanted = List.of("Put took", "Range took", "Create took", "slow calls not logged: ");
        await()
            .until(() -> {
              createZnode(tree);
              readAsJson(cluster.endpoint(1));
              for (int i = 0; i < 5; i++) {
                client.within(PATIENCE).put("line\n\"break", "hidden");
              }
              return wanted.stream().allMatch(cluster.log(1)::contains);
            });
      }
      cluster.kill(1);

      var lines = messages(cluster.log(1));
      assertThat(lines)
          .anyMatch(line ->
              line.matches(".*KV/Put took .*consensus .*127.0.0.1, .*\"line.x0a.x22break\".*"))
          .anyMatch(line -> line.matches(".*KV/Range took .*127.0.0.1, .*key \"json\".*"))
          .anyMatch(line ->
              line.matches(".*ZooKeeper/Create took .*\"digest:ann\", .*\"tree\", key \"/z\".*"))
          .noneMatch(line -> line.contains("hidden"));
    }
  }

  private static List<String> messages(String log) {
    return log.lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .filter(event -> event.get("level").getAsString().equals("WARN"))
        .map(event -> event.get("formattedMessage").getAsString())
        .toList();
  }

  private static void readAsJson(String endpoint) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://%s/v3/kv/range".formatted(endpoint)))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"anNvbg==\"}"))
            .build();
    try (var http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
    }
  }

  private static void createZnode(String address) throws Exception {
    var client = new ZooKeeper(address, 40_000, _ -> {});
    try {
      await().until(() -> client.getState().isConnected());
      client.addAuthInfo("digest", "ann:hidden".getBytes(UTF_8));
      client.create(
          "/z", "hidden".getBytes(UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
    } finally {
      client.close();
    }
  }

  /// Most of these puts share the multiplexed stream of the client.
  @Test
  void slowReadsAndWritesAreCounted(@TempDir Path directory) throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      nodes.start(
          "--warning-apply-duration=0.001us", "--experimental-warning-unary-request-duration=1h");
      var client = nodes.client(1);
      for (int i = 0; i < 200; i++) {
        client.put("a", "b");
        client.get("a");
      }
      assertThat(nodes.metric("quorate_slow_calls_total")).isGreaterThanOrEqualTo(400);
      assertThat(nodes.metric("etcd_server_slow_apply_total")).isGreaterThanOrEqualTo(200);
    }
  }
}
