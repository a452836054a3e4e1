package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.GroupOptions;
import io.quorate.client.QuorateClient;
import io.quorate.node.settings.Protocols;
import io.quorate.server.config.Version;
import io.quorate.server.net.FreePorts;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import io.quorate.system.backup.RunningBackup;
import io.quorate.system.zookeeper.TreeCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Upgrades the nodes of the last release one by one, under a [CheckedLoad]. It builds that
/// release.
@Tag(Suite.UPGRADE)
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
class RollingUpgradeIT {
  private static final String LARGE = "x".repeat(600_000);
  private static final String PLAINLY = "--write-plainly";
  private static final Duration LOCAL_READS = Duration.ofMillis(400);

  static List<String> protocols() {
    return Protocols.names();
  }

  /// A lock, a machine, a session of ZooKeeper's client and a continuous backup last through all
  /// restarts. While versions are mixed, nodes forward calls to each other, a drain moves replicas
  /// in both directions, a group switches its protocol, and one node goes back to the release.
  @ParameterizedTest
  @MethodSource("protocols")
  void lastReleaseIsUpgradedNodeByNode(String protocol, @TempDir Path archive, @TempDir Path folder)
      throws Exception {
    var release = Releases.build(Releases.last());
    try (var cluster = Cluster.of(4, "upgrade-" + protocol, "--protocol=" + protocol)) {
      var treeAddresses = new ArrayList<String>();
      for (int node = 1; node <= cluster.size(); node++) {
        treeAddresses.add("127.0.0.1:" + FreePorts.next());
        cluster.addFlag(
            node, "--listen-zookeeper-urls=tcp://%s/tree".formatted(treeAddresses.getLast()));
        cluster.useBuild(node, release);
      }
      try (var client = cluster.startAll().connect()) {
        createGroups(client.writingPlainly(), protocol);
        try (var load = new CheckedLoad(cluster, "orders", 2, Duration.ofMillis(20), 4);
            var held = client.inGroup("files").lock("job").acquire();
            var sums = client.replicate("sums", ByteCounter.type(1));
            var tree = TreeCluster.connect(String.join(",", treeAddresses));
            var backup = new RunningBackup(archive, cluster)) {
          ByteCounter.causeSnapshot(sums);
          tree.create("/held", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
          tree.create("/queue", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
          backup.awaitMark();
          var nodes = new Restarts(cluster, client, load, tree);

          nodes.upgrade(1);
          nodes.upgrade(2);
          assertThat(cluster.awaitSuccess("status")).contains(Releases.last(), Version.QUORATE);
          checkChangesAreRefused(client);
          for (var drained : List.of("n1", "n4")) {
            cluster.command("member", "drain", drained, PLAINLY).success();
            load.awaitProgress();
            cluster.command("member", "drain", drained, "--undo", PLAINLY).success();
          }
          var other = protocol.equals("raft") ? "zab" : "raft";
          assertThat(client.writingPlainly().groups().switchProtocol("files", other).changed())
              .isTrue();
          restoreCopy(cluster, client, folder, PLAINLY);
          nodes.rollBack(1, release);
          for (int node : List.of(3, 4, 1)) {
            nodes.upgrade(node);
          }

          held.guarded().put("owner", "first");
          Awaitility.await().ignoreExceptions().untilAsserted(() -> client.auth().addRole("late"));
          restoreCopy(cluster, client, folder);
          assertThat(client.inGroup("files").get("large").orElseThrow().value()).hasToString(LARGE);
          try (var late = client.replicate("sums", ByteCounter.type(1))) {
            assertThat(late.position()).isEqualTo(ByteCounter.COMMANDS_PER_SNAPSHOT);
          }
          assertThat(tree.exists("/held", false).getEphemeralOwner())
              .isEqualTo(tree.getSessionId());
          cluster.awaitMembers("n1", "n2", "n3", "n4");
          load.judge(PlacementIT.votersOf(cluster, "orders"));
          backup.awaitMark();
        }
      }
    }
    RunningBackup.command("verify", archive).success();
    assertThat(RunningBackup.json("list", archive).getAsJsonArray("gaps")).isEmpty();
  }

  /// A change that takes effect once needs all nodes, whether a new node gets it (n1) or an old
  /// one.
  private static void checkChangesAreRefused(QuorateClient client) {
    for (int endpoint : List.of(0, 2)) {
      var auth = client.only(endpoint).within(Duration.ofSeconds(2)).auth();
      Awaitility.await()
          .pollInSameThread()
          .untilAsserted(() ->
              assertThatThrownBy(() -> auth.addRole("early"))
                  .hasMessageContaining("finish the upgrade"));
    }
    assertThat(client.auth().roles()).doesNotContain("early");
  }

  /// Restores a group, and checks that its revision jumps ahead.
  private static void restoreCopy(
      Cluster cluster, QuorateClient client, Path folder, String... options) throws Exception {
    var file = folder.resolve("config.db").toString();
    cluster.command("snapshot", "save", file, "--group=config").success();
    var restore = cluster.commandLine("group", "restore", "copy", file, "--replace");
    restore.addAll(List.of(options));
    Cluster.run(restore).success();
    assertThat(client.inGroup("copy").put("token", "").revision())
        .isGreaterThan(1_000_000_000_000L);
  }

  private static void createGroups(QuorateClient client, String protocol) {
    var placed = GroupOptions.NONE.replicas(3);
    for (var group : List.of("orders", "files", "sums", "tree")) {
      client.groups().create(group, protocol, placed);
    }
    client.groups().create("config", protocol, placed.localReads(LOCAL_READS));
    client.inGroup("files").put("large", LARGE);
  }

  /// Restarts nodes, and checks after each restart that all kinds of clients are served.
  private static final class Restarts {
    private final Cluster cluster;
    private final QuorateClient client;
    private final CheckedLoad load;
    private final ZooKeeper tree;
    private int count;

    Restarts(Cluster cluster, QuorateClient client, CheckedLoad load, ZooKeeper tree) {
      this.cluster = cluster;
      this.client = client;
      this.load = load;
      this.tree = tree;
    }

    /// The node starts from the package's cache of classes, and without the optimizing compiler.
    void upgrade(int node) throws Exception {
      var server = Cluster.quorate("server");
      server.add(1, "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
      cluster.useProgram(node, server);
      restart(node);
    }

    void rollBack(int node, Path release) throws Exception {
      cluster.useBuild(node, release);
      restart(node);
    }

    private void restart(int node) throws Exception {
      assertThat(cluster.terminate(node)).isZero();
      cluster.start(node);
      cluster.awaitReady(node);
      load.awaitProgress();

      Awaitility.await("the session is served again")
          .ignoreException(ConnectionLossException.class)
          .until(() -> tree.exists("/queue", false) != null);
      assertThat(
              tree.create("/queue/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
          .isEqualTo("/queue/%010d".formatted(count++));

      client.inGroup("config").put("restarts", String.valueOf(count));
      for (int endpoint = 0; endpoint < cluster.size(); endpoint++) {
        assertThat(client.only(endpoint).inGroup("config").get("restarts").orElseThrow().value())
            .as("a local read at n%s", endpoint + 1)
            .hasToString(String.valueOf(count));
      }
    }
  }
}
