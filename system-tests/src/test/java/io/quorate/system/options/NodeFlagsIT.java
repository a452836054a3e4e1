package io.quorate.system.options;

import static io.quorate.system.LocalNodes.await;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.quorate.client.Member;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.server.disk.Directories;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Homes;
import io.quorate.system.LocalNodes;
import io.quorate.system.Node;
import io.quorate.system.WatchCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The effects of flags on a single node. None of them occurs with the flag's default.
class NodeFlagsIT {
  private static final String RANGE = "POST /v3/kv/range";
  private static final String KEY = "{\"key\":\"YQ==\"}";

  private final Path directory;
  private final LocalNodes nodes;

  NodeFlagsIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    this.nodes = new LocalNodes(directory, 1);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void nodeHasItsNameDirectoryAndAddresses() throws Exception {
    int clientPort = FreePorts.next();
    int peerPort = FreePorts.next();
    nodes.start(
        "--name=ann",
        "--data-dir=" + directory.resolve("elsewhere"),
        "--listen-client-urls=http://127.0.0.1:" + clientPort,
        "--advertise-client-urls=http://localhost:" + clientPort,
        "--listen-peer-urls=http://127.0.0.1:" + peerPort,
        "--initial-advertise-peer-urls=http://localhost:" + peerPort);

    assertThat(directory.resolve("elsewhere/journal")).isNotEmptyDirectory();
    LocalNodes.connect(peerPort).close();
    try (var client =
        QuorateClient.builder().endpoints("127.0.0.1:" + clientPort).timeout(PATIENCE).build()) {
      await().until(() -> !client.membership().list().getFirst().clientUrls().isEmpty());
      var member = client.membership().list().getFirst();
      assertThat(member.name()).isEqualTo("ann");
      assertThat(member.clientUrls()).containsExactly("http://localhost:" + clientPort);
      assertThat(member.peerUrls()).containsExactly("http://localhost:" + peerPort);
    }
  }

  @Test
  void tokenDistinguishesClustersAtTheSameAddress() throws Exception {
    var ids = new ArrayList<Long>();
    for (var token : List.of("a", "a", "b")) {
      nodes.start("--initial-cluster-token=" + token);
      ids.add(nodes.client(1).status().clusterId());
      nodes.stop(1);
      Directories.delete(nodes.data(1));
    }
    assertThat(ids.getFirst()).isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
  }

  @Test
  void requestsAndLearnersAreLimited() throws Exception {
    nodes.start("--max-request-bytes=4096", "--max-txn-ops=3", "--max-learners=2");
    var client = nodes.client(1);

    client.put("a", "x".repeat(4_000));
    assertThatThrownBy(() -> client.put("a", "x".repeat(4_200)))
        .hasMessageContaining("request is too large");

    client.transact(puts(3));
    assertThatThrownBy(() -> client.transact(puts(4))).hasMessageContaining("too many operations");

    var membership = client.membership();
    membership.addLearner(List.of("http://127.0.0.1:" + FreePorts.next()));
    membership.addLearner(List.of("http://127.0.0.1:" + FreePorts.next()));
    assertThatThrownBy(() -> membership.addLearner(List.of("http://127.0.0.1:" + FreePorts.next())))
        .hasMessageContaining("too many learner");
    assertThat(membership.list()).filteredOn(Member::isLearner).hasSize(2);
  }

  private static Transaction puts(int count) {
    var puts = IntStream.range(0, count).mapToObj(key -> Put.of("key" + key, "value")).toList();
    return new Transaction(List.of(), List.copyOf(puts), List.of());
  }

  @Test
  void connectionLearnsItsLimitAndMayPingOften() throws Exception {
    nodes.start("--max-concurrent-streams=7", "--grpc-keepalive-min-time=0s");
    try (var frames = new Frames(nodes.member(1).clientPort())) {
      var settings = new HashMap<Short, Integer>();
      while (frames.settings.hasRemaining()) {
        settings.put(frames.settings.getShort(), frames.settings.getInt());
      }
      assertThat(settings).as("SETTINGS_MAX_CONCURRENT_STREAMS").containsEntry((short) 3, 7);

      // By default, the third early ping ends the connection.
      for (int i = 0; i < 10; i++) {
        frames.ping();
        assertThat(frames.next(Frames.PING).type()).isEqualTo(Frames.PING);
      }
    }
  }

  /// No machine gets nine loops by default. A loop's thread starts with its first connection.
  @Test
  void connectionsAreSpreadOverTheClientLoops() throws Exception {
    var earlier = clientLoops();
    nodes.start("--client-loops=9");
    for (int i = 0; i < 18; i++) {
      assertThat(nodes.http("GET /version", "")).startsWith("HTTP/1.1 200 ");
    }
    assertThat(clientLoops()).filteredOn(loop -> !earlier.contains(loop)).hasSizeGreaterThan(8);
  }

  private static Set<Thread> clientLoops() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("quorate-clients"))
        .collect(Collectors.toSet());
  }

  @Test
  void idleWatchIsNotified() throws Exception {
    nodes.start("--watch-progress-notify-interval=100ms");
    long revision = nodes.client(1).put("a", "b").revision();
    try (var node = Node.at(nodes.member(1).endpoint());
        var watch = WatchCall.open(node)) {
      watch.send(WatchCall.of("idle").setProgressNotify(true));
      assertThat(watch.nextWithin(PATIENCE.toMillis())).matches(first -> first.getCreated());
      assertThat(watch.nextWithin(PATIENCE.toMillis()))
          .matches(progress -> progress.getHeader().getRevision() == revision);
    }
  }

  /// The writes fit into the first file of the journal, because reaching the end of a file would
  /// also cause a flush.
  @Test
  void storeIsFlushedAsTheJournalGrows() throws Exception {
    nodes.start("--snapshot-bytes=1MiB");
    var flushes = "etcd_snap_fsync_duration_seconds_count";
    double before = nodes.metric(flushes);
    var client = nodes.client(1);
    for (int i = 0; i < 3; i++) {
      client.put("key" + i, "x".repeat(500_000));
    }
    await().until(() -> nodes.metric(flushes) > before);
  }

  @Test
  void filesOfTheJournalHaveTheirSize() throws Exception {
    nodes.start("--segment-bytes=2MiB");
    nodes.stop(1);
    assertThat(journal().stream().mapToLong(file -> file.toFile().length()).max())
        .hasValue(2 << 20);
  }

  private List<Path> journal() throws IOException {
    try (var files = Files.list(nodes.data(1).resolve("journal"))) {
      return files.toList();
    }
  }

  @Test
  void passwordsHaveTheirCostAndUnusedTokensExpire() throws Exception {
    nodes.start("--bcrypt-cost=5", "--auth-token-ttl=1");
    nodes.enableAuth();

    var credentials = "{\"name\":\"root\",\"password\":\"%s\"}".formatted(Homes.PASSWORD);
    var login = nodes.http("POST /v3/auth/authenticate", credentials);
    assertThat(login).contains("\"token\"");
    var header = "Authorization: " + login.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
    // Each use extends the token, so the uses must be further apart than its life.
    await()
        .pollInterval(Duration.ofMillis(1_100))
        .until(() -> nodes.http(RANGE, KEY, header).contains("invalid auth token"));

    nodes.stop(1);
    var content = new StringBuilder();
    for (var file : journal()) {
      content.append(Files.readString(file, ISO_8859_1));
    }
    assertThat(content.indexOf("$2a$05$")).as("the place of a hash with cost 5").isNotNegative();
  }

  @Test
  void onlyListedOriginsAndHostsAreServed() throws Exception {
    nodes.start("--cors=https://shop.test", "--host-whitelist=store.test");
    var host = "Host: store.test";

    assertThat(nodes.http(RANGE, KEY, host, "Origin: https://shop.test"))
        .startsWith("HTTP/1.1 200 ")
        .containsIgnoringCase("Access-Control-Allow-Origin: https://shop.test");
    assertThat(nodes.http(RANGE, KEY, host, "Origin: https://other.test"))
        .startsWith("HTTP/1.1 403 ");
    assertThat(nodes.http(RANGE, KEY, "Host: other.test")).startsWith("HTTP/1.1 421 ");
  }

  @Test
  void gatewayIsOffAndCallsAreTimed() throws Exception {
    nodes.start("--enable-grpc-gateway=false", "--metrics=extensive");
    nodes.client(1).put("a", "b");

    assertThat(nodes.http(RANGE, KEY)).startsWith("HTTP/1.1 404 ");
    assertThat(nodes.http("GET /metrics", "")).contains("grpc_server_handling_seconds_bucket");
  }

  @Test
  void treeGrantsLongSessionsAndIsSweptOften() throws Exception {
    var address = "127.0.0.1:" + FreePorts.next();
    nodes.start(
        "--listen-zookeeper-urls=tcp://%s/tree".formatted(address),
        "--zookeeper-max-session-timeout=5m",
        "--zookeeper-sweep-interval=100ms");
    nodes.client(1).groups().create("tree");

    var client = new ZooKeeper(address, 600_000, _ -> {});
    try {
      await().until(() -> client.getState().isConnected());
      // Each znode needs a sweep of its own, which would take five minutes by default.
      var created = new AtomicInteger();
      await()
          .until(() -> {
            if (client.exists("/brief", false) == null) {
              client.create(
                  "/brief", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);
              created.incrementAndGet();
            }
            return created.get() > 5;
          });
      assertThat(client.getSessionTimeout()).isEqualTo(300_000);
    } finally {
      client.close();
    }
  }

  /// Only a process of its own sets up the log.
  @Test
  void logHasOnlyWarningsAsJson() throws Exception {
    try (var cluster = Cluster.of(1, "log-flags")) {
      cluster.start(
          1,
          "--log-level=warn",
          "--log-format=json",
          "--strict-reconfig-check=false",
          "--snapshot-count=5");
      try (var client = cluster.connect()) {
        client.within(PATIENCE).get("a");
      }
      cluster.awaitLog(1, "--snapshot-count is an etcd flag that has no effect here");
      cluster.awaitLog(1, "--strict-reconfig-check=false has no effect here");
      cluster.kill(1);

      var events = cluster.log(1).lines().map(JsonParser::parseString).toList();
      assertThat(events)
          .extracting(event -> event.getAsJsonObject().get("level").getAsString())
          .containsOnly("WARN");
    }
  }
}
