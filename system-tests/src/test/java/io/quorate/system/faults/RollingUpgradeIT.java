package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.server.config.Version;
import io.quorate.server.net.FreePorts;
import io.quorate.system.Built;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import io.quorate.system.zookeeper.TreeCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Upgrades the nodes of a release one by one, under a [CheckedLoad]. It builds the releases.
/// [Releases#protocolsOf] chooses the protocols.
@Tag(Suite.UPGRADE)
class RollingUpgradeIT {
  private static final String LARGE = "x".repeat(600_000);

  static List<String> upgradable() {
    return Releases.since("0.2.0");
  }

  static Stream<Arguments> withPlacement() {
    return Releases.upgradesSince("0.4.0");
  }

  static Stream<Arguments> withTrees() {
    return Releases.upgradesSince("0.5.0");
  }

  static List<String> protocolsOfVersion3() {
    return Releases.protocolsOf("0.3.0");
  }

  private static Cluster released(String name, String version, String... flags) throws Exception {
    return released(Cluster.of(3, name, flags), version);
  }

  private static Cluster released(Cluster cluster, String version) throws Exception {
    var checkout = Releases.build(version);
    for (int node = 1; node <= cluster.size(); node++) {
      cluster.useBuild(node, checkout);
    }
    return cluster.startAll();
  }

  private static void upgrade(Cluster cluster, int node, CheckedLoad load) throws Exception {
    restart(cluster, node, Built.ROOT, load);
  }

  private static void restart(Cluster cluster, int node, Path checkout, CheckedLoad load)
      throws Exception {
    assertThat(cluster.terminate(node)).isZero();
    cluster.useBuild(node, checkout);
    cluster.start(node);
    cluster.awaitReady(node);
    load.awaitProgress();
  }

  @Test
  void protocolIsSwitchedAfterTheUpgrade() throws Exception {
    try (var cluster = released("upgrade", "0.2.0");
        var load = new CheckedLoad(cluster, 4, 1)) {
      cluster.command("group", "create", "orders", "--protocol=paxos").success();
      cluster.command("put", "color", "blue", "--group=orders").success();
      assertThat(cluster.awaitSuccess("status")).contains("0.2.0");
      upgrade(cluster, 1, load);
      upgrade(cluster, 2, load);
      assertThat(cluster.awaitSuccess("status")).contains("0.2.0", Version.QUORATE);
      assertThat(cluster.command("protocol", "switch", "zab").exit()).isEqualTo(1);

      upgrade(cluster, 3, load);
      try (var client = cluster.connect()) {
        assertThat(client.groups().switchProtocol("default", "zab").changed()).isTrue();
        assertThat(client.groups().switchProtocol("orders", "raft").changed()).isTrue();
        assertThat(client.inGroup("orders").get("color")).isPresent();
      }
      load.awaitProgress();
      load.judge(1, 2, 3);
    }
  }

  /// One node also goes back to the release, and the protocol is switched while versions are mixed.
  @ParameterizedTest
  @MethodSource("protocolsOfVersion3")
  void version3IsUpgradedWhileALockIsHeld(String protocol) throws Exception {
    try (var cluster = released("upgrade-lock", "0.3.0", "--protocol=" + protocol);
        var load = new CheckedLoad(cluster, 4, 3);
        var client = cluster.connect()) {
      client.groups().create("orders", "paxos");
      try (var held = client.inGroup("orders").lock("job").acquire()) {
        upgrade(cluster, 1, load);
        upgrade(cluster, 2, load);
        assertThat(cluster.awaitSuccess("status")).contains("0.3.0", Version.QUORATE);
        assertThat(client.groups().switchProtocol("orders", "zab").changed()).isTrue();
        client.inGroup("orders").put("large", LARGE);
        cluster.command("defrag", "--group=orders").success();
        assertThat(cluster.valueFiles(1)).isEmpty();
        restart(cluster, 1, Releases.build("0.3.0"), load);
        upgrade(cluster, 3, load);
        upgrade(cluster, 1, load);
        Awaitility.await("large values reach files after the upgrade")
            .atMost(PATIENCE)
            .until(() -> {
              client.inGroup("orders").put("large", LARGE);
              return !cluster.valueFiles(1).isEmpty();
            });
        held.guarded().put("owner", "first");
      }
      load.judge(1, 2, 3);
    }
  }

  /// While versions are mixed, nodes forward calls to each other, a drain moves replicas in both
  /// directions, and one node goes back to the release.
  @ParameterizedTest
  @MethodSource("withPlacement")
  void placedGroupsAreUpgraded(String version, String protocol) throws Exception {
    try (var cluster = released(Cluster.of(4, "upgrade-placed"), version);
        var client = cluster.connect()) {
      for (var group : List.of("orders", "files", "sums")) {
        client.groups().create(group, protocol, GroupOptions.NONE.replicas(3));
      }
      client.inGroup("files").put("large", LARGE);
      try (var load = new CheckedLoad(cluster, "orders", 2, Duration.ofMillis(5), 4);
          var held = client.inGroup("files").lock("job").acquire();
          var sums = client.replicate("sums", ByteCounter.type(1))) {
        ByteCounter.causeSnapshot(sums);
        upgrade(cluster, 1, load);
        upgrade(cluster, 2, load);
        assertThat(cluster.awaitSuccess("status")).contains(version, Version.QUORATE);
        for (var drained : List.of("n1", "n4")) {
          cluster.command("member", "drain", drained).success();
          load.awaitProgress();
          cluster.command("member", "drain", drained, "--undo").success();
        }
        restart(cluster, 1, Releases.build(version), load);
        for (int node : List.of(3, 4, 1)) {
          upgrade(cluster, node, load);
        }

        held.guarded().put("owner", "first");
        assertThat(client.inGroup("files").get("large").orElseThrow().value()).hasToString(LARGE);
        try (var late = client.replicate("sums", ByteCounter.type(1))) {
          assertThat(late.position()).isEqualTo(ByteCounter.COMMANDS_PER_SNAPSHOT);
        }
        cluster.awaitMembers("n1", "n2", "n3", "n4");
        load.judge(PlacementIT.votersOf(cluster, "orders"));
      }
    }
  }

  /// One session of ZooKeeper's client lasts through all restarts, with its ephemeral znode.
  @ParameterizedTest
  @MethodSource("withTrees")
  @SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
  void treeIsUpgradedUnderASession(String version, String protocol) throws Exception {
    var checkout = Releases.build(version);
    try (var cluster = Cluster.of(3, "upgrade-tree")) {
      var addresses = new ArrayList<String>();
      for (int node = 1; node <= 3; node++) {
        addresses.add("127.0.0.1:" + FreePorts.next());
        cluster.addFlag(
            node, "--listen-zookeeper-urls=tcp://%s/tree".formatted(addresses.getLast()));
        cluster.useBuild(node, checkout);
      }
      cluster.startAll().command("group", "create", "tree", "--protocol=" + protocol).success();
      try (var load = new CheckedLoad(cluster, 2, 5);
          var client = TreeCluster.connect(String.join(",", addresses))) {
        client.create("/held", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.create("/queue", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int node = 1; node <= 3; node++) {
          upgrade(cluster, node, load);
          Awaitility.await("the session is served again")
              .ignoreException(ConnectionLossException.class)
              .until(() -> client.exists("/queue", false) != null);
          assertThat(
                  client.create(
                      "/queue/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
              .isEqualTo("/queue/000000000" + (node - 1));
        }
        assertThat(client.exists("/held", false).getEphemeralOwner())
            .isEqualTo(client.getSessionId());
        load.judge(1, 2, 3);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("upgradable")
  void diskThatWasLostBeforeTheUpgradeIsReplaced(String version) throws Exception {
    try (var cluster = released("upgrade-repair", version);
        var load = new CheckedLoad(cluster, 4, 2)) {
      cluster.command("group", "create", "orders", "--protocol=zab").success();
      cluster.command("put", "color", "blue", "--group=orders").success();
      load.awaitProgress();
      cluster.wipe(3);
      upgrade(cluster, 1, load);
      upgrade(cluster, 2, load);
      cluster.useBuild(3, Built.ROOT);
      cluster.start(3);
      cluster.command("member", "replace", "n3").success();
      load.awaitProgress();
      load.judge(1, 2, 3);
      cluster.kill(1);
      try (var client = cluster.connect()) {
        assertThat(client.inGroup("orders").get("color")).isPresent();
      }
    }
  }
}
