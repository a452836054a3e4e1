package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ZoneDistance;
import io.quorate.system.Cluster;
import io.quorate.system.PrivateNetwork;
import io.quorate.system.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clusters across regions, on a private network with real distance. [#main] runs there.
class RegionsIT {
  private static void runOnPrivateNetwork(String scenario) throws Exception {
    var ran = PrivateNetwork.run(Duration.ofMinutes(8), RegionsIT.class, scenario);
    assertThat(ran.exit()).as("%s%s", ran.out(), ran.err()).isZero();
  }

  public static void main(String[] arguments) {
    try {
      PrivateNetwork.spreadOverRegions();
      switch (arguments[0]) {
        case "distances" -> measureDistances();
        case "two-sites" -> loseTheLargerSite();
        default -> throw new IllegalArgumentException("unknown scenario " + arguments[0]);
      }
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1); // clients may still be running
    }
  }

  @Test
  void nodesMeasureTheirDistances() throws Exception {
    runOnPrivateNetwork("distances");
  }

  private static void measureDistances() throws Exception {
    try (var cluster = Cluster.of(3, "regions", Suite.DEFAULT_TIMEOUT)) {
      for (int node = 1; node <= 3; node++) {
        cluster.addFlag(node, "--zone=" + (char) ('a' + node - 1));
      }
      try (var client = cluster.onPrivateNetwork().startAll().connect()) {
        Awaitility.await("the nodes know their distances")
            .atMost(PATIENCE)
            .untilAsserted(() ->
                assertThat(client.membership().distances("default"))
                    .map(ZoneDistance::zone)
                    .containsExactly("a", "b", "c"));
      }
      assertThat(cluster.awaitSuccess("status")).contains("A WRITE TO default");
    }
  }

  @Test
  void restoredGroupsBeginInTheirZones(@TempDir Path directory) throws Exception {
    var backup = directory.resolve("backup");
    var groups = List.of("first", "second", "third");
    try (var cluster = Cluster.of(2, "zones-saved")) {
      cluster.start(1, "--zone=us");
      cluster.start(2, "--zone=eu");
      for (var group : groups) {
        cluster.awaitSuccess("group", "create", group, "--zones=eu");
      }
      cluster.command("snapshot", "save", backup.toString(), "--all-groups").success();
    }
    try (var cluster = Cluster.of(2, "zones-restored")) {
      cluster.restore(1, backup).success();
      cluster.restore(2, backup).success();
      assertThat(cluster.data(1).resolve("groups")).doesNotExist();
      cluster.start(1, "--zone=us");
      cluster.start(2, "--zone=eu");
      for (var group : groups) {
        cluster.awaitSuccess("put", "key", "value", "--group=" + group);
        assertThat(cluster.log(1)).doesNotContain("group %s:".formatted(group));
        assertThat(cluster.log(2)).contains("group %s:".formatted(group));
      }
    }
  }

  /// Follows "Two sites" in `docs/operations/regions.md`.
  @Test
  void smallerOfTwoSitesTakesOverAndRetiresTheOther() throws Exception {
    runOnPrivateNetwork("two-sites");
  }

  private static QuorateClient connect(Cluster cluster, int node) {
    return QuorateClient.connect(cluster.endpoint(node)).within(PATIENCE);
  }

  private static String atSurvivor(Cluster cluster, String... arguments) throws Exception {
    var command = Cluster.quorate(arguments);
    command.add("--endpoints=" + cluster.endpoint(3));
    return Cluster.run(command).success();
  }

  private static void loseTheLargerSite() throws Exception {
    try (var cluster =
            Cluster.of(3, "two-sites", Suite.DEFAULT_TIMEOUT).onPrivateNetwork().startAll();
        var larger = connect(cluster, 1);
        var smaller = connect(cluster, 3)) {
      smaller.put("before", "kept");
      PrivateNetwork.isolate(3);
      larger.put("meanwhile", "lost");

      assertThat(cluster.terminate(3)).isZero();
      cluster.start(3, "--force-new-cluster");
      cluster.awaitReady(3);
      atSurvivor(cluster, "put", "after", "new");
      assertThat(atSurvivor(cluster, "member", "retire")).contains("n1", "n2", "not retired");

      var mistyped =
          Cluster.quorate("member", "retire", "n1", "n9", "--endpoints=" + cluster.endpoint(3));
      assertThat(Cluster.run(mistyped).err()).contains("no node \"n9\", so none was retired");

      // Without `member retire`, the nodes of the old cluster continue to serve, as they must after
      // a disaster drill.
      PrivateNetwork.heal();
      cluster.awaitLog(3, "refused a peer");
      larger.put("still", "lost");

      PrivateNetwork.isolate(3);
      assertThat(atSurvivor(cluster, "member", "retire", "n1", "n2"))
          .contains("but not notified yet");
      cluster.kill(3);
      cluster.start(3);
      cluster.awaitReady(3);
      PrivateNetwork.heal();
      List.of(1, 2).forEach(node -> cluster.awaitLog(node, "it is retired"));
      assertThat(atSurvivor(cluster, "member", "retire")).contains("retired, and out of service");

      // The old nodes stay retired, even if they restart out of the new cluster's reach.
      PrivateNetwork.isolate(3);
      for (int node : List.of(1, 2)) {
        cluster.kill(node);
        cluster.start(node);
        cluster.awaitLog(node, "this node serves no clients");
      }
      assertThatThrownBy(() -> larger.within(Duration.ofSeconds(3)).put("late", "refused"))
          .isInstanceOf(QuorateException.class)
          .hasMessageContaining("retired");

      PrivateNetwork.heal();
      cluster.wipe(1);
      atSurvivor(cluster, "member", "add", "n1", "--peer-urls=" + cluster.peerUrl(1));
      cluster.start(1, "--initial-cluster-state=existing");
      cluster.awaitReady(1);
      try (var client = connect(cluster, 1)) {
        assertThat(List.of("before", "meanwhile", "after", "still", "late"))
            .filteredOn(key -> client.get(key).isPresent())
            .containsExactly("before", "after");
      }
    }
  }
}
