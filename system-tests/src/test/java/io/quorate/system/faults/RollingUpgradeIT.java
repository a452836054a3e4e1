package io.quorate.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.Version;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Upgrades the nodes of version 0.2.0 one by one, under a [CheckedLoad].
///
/// It runs only with `-Dreleased.checkout=PATH`, a built checkout of commit `adb7fa1e`.
@EnabledIfSystemProperty(named = "released.checkout", matches = ".+")
class RollingUpgradeIT {
  private static Cluster released(String name) throws IOException {
    var cluster = Cluster.of(3, name);
    for (int node = 1; node <= 3; node++) {
      cluster.useBuild(node, Path.of(System.getProperty("released.checkout")));
    }
    return cluster.startAll();
  }

  private static void upgrade(Cluster cluster, int node, CheckedLoad load) throws Exception {
    assertThat(cluster.terminate(node)).isZero();
    cluster.useBuild(node, Built.ROOT);
    cluster.start(node);
    cluster.awaitReady(node);
    load.awaitProgress();
  }

  @Test
  void protocolIsSwitchedAfterTheUpgrade() throws Exception {
    try (var cluster = released("upgrade");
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

  @Test
  void diskThatWasLostBeforeTheUpgradeIsReplaced() throws Exception {
    try (var cluster = released("upgrade-repair");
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
