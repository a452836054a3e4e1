package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.net.FreePorts;
import io.quorate.system.Cluster;
import io.quorate.system.Dev;
import io.quorate.system.Suite;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeperMain;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ZooKeeper's own client and shell, as an operator would try them.
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
class TreeIT {

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
    return client.create(path, bytes(path), Ids.OPEN_ACL_UNSAFE, mode);
  }

  private static String zkCli(String addresses, String... words) throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        new ArrayList<>(
            List.of(java, "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(ZooKeeperMain.class.getName(), "-server", addresses));
    command.addAll(List.of(words));
    var ran = Cluster.run(command);
    return ran.success() + ran.err();
  }

  @Test
  void devServesZkCli(@TempDir Path directory) throws Exception {
    int port = Dev.freePorts();
    try (var dev =
        new Dev(
            directory, "--nodes=1", "--client-port=" + port, "--zookeeper-port=" + (port + 2))) {
      dev.awaitReady();
      var address = "127.0.0.1:" + (port + 2);
      assertThat(dev.output())
          .contains("zkCli.sh -server %s create /greeting hello".formatted(address));
      assertThat(
              Cluster.run(
                      Cluster.quorate(
                          "put", "a", "b", "--group=zookeeper", "--endpoints=127.0.0.1:" + port))
                  .err())
          .contains("is a tree");
      assertThat(zkCli(address, "create", "/greeting", "hello")).contains("Created /greeting");
      assertThat(zkCli(address, "get", "-s", "/greeting")).contains("hello", "dataLength = 5");
    }
  }

  /// Only one of the three nodes has a replica at first, so the others forward.
  @Test
  @Tag(Suite.DOOR)
  void sessionAndWatchesSurviveMovesKillsAndSwitches() throws Exception {
    try (var cluster = new TreeCluster(3, "faults")) {
      assertThat(cluster.nodes.command("status").err())
          .contains("refuses ZooKeeper's clients: create the group");
      cluster.nodes.command("group", "create", TreeCluster.GROUP, "--replicas=1").success();
      IntStream.rangeClosed(1, 3).forEach(cluster::awaitServing);
      int forwarding = cluster.ask(1, "srvr").contains("Mode: observer") ? 1 : 2;
      var events = new LinkedBlockingQueue<WatchedEvent>();
      try (var owner = TreeCluster.connect(cluster.addresses());
          var watcher = TreeCluster.connect(cluster.address(forwarding))) {
        create(owner, "/lock", CreateMode.EPHEMERAL);
        watcher.sync("/");
        assertThat(watcher.getData("/lock", events::add, null)).isEqualTo(bytes("/lock"));

        cluster.nodes.command("group", "set", TreeCluster.GROUP, "--replicas=3").success();
        cluster.nodes.awaitMembers("n1", "n2", "n3");
        cluster.switchTo("zab");
        for (int node = 1; node <= 3; node++) {
          cluster.nodes.kill(node);
          cluster.start(node);
          cluster.awaitServing(node);
        }

        var stat =
            Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> owner.exists("/lock", false), Objects::nonNull);
        assertThat(stat.getEphemeralOwner()).isEqualTo(owner.getSessionId());
        assertThat(events).allMatch(event -> event.getType() == Watcher.Event.EventType.None);
        cluster
            .nodes
            .command(
                "lease",
                "revoke",
                "0x" + Long.toHexString(owner.getSessionId()),
                "--group=" + TreeCluster.GROUP)
            .success();
        Awaitility.await()
            .atMost(PATIENCE)
            .until(() ->
                events.stream()
                    .anyMatch(event -> event.getType() == Watcher.Event.EventType.NodeDeleted));
        Awaitility.await("the owner hears that its session has expired")
            .atMost(PATIENCE)
            .until(() -> !owner.getState().isAlive());
      }
    }
  }

  @Test
  void ephemeralsAreCountedAfterARestartAndAtTheEndOfTheirSession() throws Exception {
    try (var cluster = TreeCluster.withGroup(1, "ephemerals")) {
      try (var client = TreeCluster.connect(cluster.addresses(), 40_000, _ -> {})) {
        create(client, "/lasting", CreateMode.PERSISTENT);
        for (var path : List.of("/a", "/b", "/c")) {
          create(client, path, CreateMode.EPHEMERAL);
        }
        client.delete("/c", -1);
        awaitEphemerals(cluster, 2);
        cluster.nodes.kill(1);
        cluster.nodes.start(1);
        cluster.nodes.awaitReady(1);
        awaitEphemerals(cluster, 2);
        Awaitility.await()
            .atMost(PATIENCE)
            .ignoreExceptions()
            .until(() -> client.exists("/a", false) != null);
      }
      awaitEphemerals(cluster, 0);
    }
  }

  private static void awaitEphemerals(TreeCluster cluster, int count) {
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() -> cluster.ask(1, "mntr").contains("zk_ephemerals_count\t%s\n".formatted(count)));
  }

  @Test
  void treeIsShownBackedUpAndRestored(@TempDir Path directory) throws Exception {
    int metrics = FreePorts.next();
    try (var cluster =
            TreeCluster.withGroup(
                1,
                "shown",
                Suite.CLIENT_LOOPS,
                "--listen-metrics-urls=http://127.0.0.1:" + metrics,
                "--zookeeper-sweep-interval=200ms");
        var client = TreeCluster.connect(cluster.addresses(), 4_000, _ -> {})) {
      var group = "--group=" + TreeCluster.GROUP;
      create(client, "/app", CreateMode.PERSISTENT);
      create(client, "/box", CreateMode.CONTAINER);
      create(client, "/box/member", CreateMode.EPHEMERAL);
      client.create("/brief", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 100);
      Awaitility.await().atMost(PATIENCE).until(() -> client.exists("/brief", false) == null);
      var before = client.exists("/app", true);

      assertThat(cluster.nodes.command("status").success())
          .contains("tree tree: 1 session, 7 znodes");
      assertThat(cluster.nodes.command("group", "list").success()).containsPattern("tree .* 10s");
      assertThat(cluster.ask(1, "mntr"))
          .contains("zk_znode_count\t7", "zk_global_sessions\t1", "zk_watch_count\t1", "standalone")
          .contains("zk_ephemerals_count\t1\n")
          .containsPattern("zk_approximate_data_size\t[1-9]")
          .containsPattern("zk_open_file_descriptor_count\t[1-9]")
          .containsPattern("zk_max_file_descriptor_count\t[1-9]");
      var lines =
          """
          Latency min/avg/max: \\d+/\\d+\\.\\d+/[1-9]\\d*
          Received: [1-9]\\d*
          Sent: [1-9]\\d*
          Connections: 1
          Outstanding: 0
          Zxid: 0x\\p{XDigit}+
          Mode: standalone
          Node count: 7
          """;
      var version =
          "Zookeeper version: [\\w.-]+, built on \\d\\d/\\d\\d/\\d{4} \\d\\d:\\d\\d UTC\n";
      assertThat(cluster.ask(1, "srvr")).matches(version + lines);
      assertThat(cluster.ask(1, "stat")).matches(version + "Clients:\n\n" + lines);
      try (var page =
          URI.create("http://127.0.0.1:%s/metrics".formatted(metrics)).toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), UTF_8))
            .contains("quorate_tree_znodes{group=\"tree\",owner=\"\"} 7")
            .doesNotContain("quorate_tree_znodes{group=\"default");
      }
      assertThat(cluster.nodes.command("get", "/app", group).success()).contains("/app");
      assertThat(cluster.nodes.command("put", "/app", "x", group).err())
          .contains("is a tree of znodes");

      var file = directory.resolve("tree.snapshot").toString();
      cluster.nodes.command("snapshot", "save", file, group).success();
      client.delete("/app", -1);
      cluster.nodes.command("group", "restore", TreeCluster.GROUP, file, "--replace").success();

      // The session is in the snapshot, but its client has seen later writes.
      Awaitility.await().atMost(PATIENCE).until(() -> !client.getState().isAlive());
      try (var next = TreeCluster.connect(cluster.addresses())) {
        assertThat(next.exists("/app", false)).isEqualTo(before);
        assertThat(cluster.nodes.log(1)).doesNotContain("can become a tree");
        Awaitility.await("its ephemeral ends, and then the container")
            .atMost(PATIENCE)
            .until(() -> next.exists("/box", false) == null);
        assertThat(cluster.ask(1, "srvr")).contains("Node count: 5");
      }
    }
  }
}
