package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GroupOptions;
import io.quorate.server.config.Version;
import io.quorate.system.Built;
import io.quorate.system.ByteCounter;
import io.quorate.system.Cluster;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades the nodes of a release one by one, under a [CheckedLoad]. It builds the releases.
@Tag(Suite.FULL)
@Tag(Suite.UPGRADE)
class RollingUpgradeIT {
  private static final String VERSION_2 = "adb7fa1e";
  private static final String VERSION_3 = "3f816535";
  private static final String VERSION_4 = "96639163";
  private static final String LARGE = "x".repeat(600_000);

  private static Path build(String commit) throws Exception {
    var script = Built.ROOT.resolve("compat/released/build").toString();
    return Path.of(
        Cluster.run(new ProcessBuilder(script, commit), Programs.INSTALL_TIME).success());
  }

  private static Cluster released(String name, String commit, String... flags) throws Exception {
    return released(Cluster.of(3, name, flags), commit);
  }

  private static Cluster released(Cluster cluster, String commit) throws Exception {
    var checkout = build(commit);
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
    try (var cluster = released("upgrade", VERSION_2);
        var load = new CheckedLoad(cluster, 4, 1)) {
      cluster.command("group", "create", "orders", "--protocol=paxos").success();
      cluster.command("put", "color", "blue", "--group=orders").success();
      assertThat(cluster.command("status").success()).contains("0.2.0");
      upgrade(cluster, 1, load);
      upgrade(cluster, 2, load);
      assertThat(cluster.command("status").success()).contains("0.2.0", Version.QUORATE);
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
  @MethodSource("io.quorate.node.Protocols#names")
  void version3IsUpgradedWhileALockIsHeld(String protocol) throws Exception {
    try (var cluster = released("upgrade-lock", VERSION_3, "--protocol=" + protocol);
        var load = new CheckedLoad(cluster, 4, 3);
        var client = cluster.connect()) {
      client.groups().create("orders", "paxos");
      try (var held = client.inGroup("orders").lock("job").acquire()) {
        upgrade(cluster, 1, load);
        upgrade(cluster, 2, load);
        assertThat(cluster.command("status").success()).contains("0.3.0", Version.QUORATE);
        assertThat(client.groups().switchProtocol("orders", "zab").changed()).isTrue();
        client.inGroup("orders").put("large", LARGE);
        cluster.command("defrag", "--group=orders").success();
        assertThat(cluster.valueFiles(1)).isEmpty();
        restart(cluster, 1, build(VERSION_3), load);
        upgrade(cluster, 3, load);
        upgrade(cluster, 1, load);
        Awaitility.await("large values reach files after the upgrade")
            .atMost(Cluster.PATIENCE)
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
  @MethodSource("io.quorate.node.Protocols#names")
  void version4IsUpgradedWithPlacedGroups(String protocol) throws Exception {
    try (var cluster = released(Cluster.of(4, "upgrade-placed"), VERSION_4);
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
        assertThat(cluster.command("status").success()).contains("0.4.0", Version.QUORATE);
        for (var drained : List.of("n1", "n4")) {
          cluster.command("member", "drain", drained).success();
          load.awaitProgress();
          cluster.command("member", "drain", drained, "--undo").success();
        }
        restart(cluster, 1, build(VERSION_4), load);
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

  @ParameterizedTest
  @ValueSource(strings = {VERSION_2, VERSION_3, VERSION_4})
  void diskThatWasLostBeforeTheUpgradeIsReplaced(String commit) throws Exception {
    try (var cluster = released("upgrade-repair", commit);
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
