package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.demo.Bank;
import io.quorate.client.Changes;
import io.quorate.client.GroupOptions;
import io.quorate.client.Placement;
import io.quorate.system.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Seven nodes in three zones hold seven groups with three replicas each. They serve checked
/// writes, a lock and a bank, while nodes join, drain and are killed.
class PlacementIT {
  private static final int NODES = 7;
  private static final List<String> ZONES = List.of("a", "b", "c");
  private static final List<String> NEW_GROUPS = List.of("orders", "stock", "locks", "idle");
  private static final List<String> BANK_GROUPS = List.of("paxos", "raft", "zab");
  private static final Duration MOVES = PATIENCE.multipliedBy(3);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private record Load(CheckedLoad orders, CheckedLoad stock, LockedCounter counter, Bank bank) {
    void awaitProgress() {
      int transfers = bank.transfers();
      orders.awaitProgress();
      stock.awaitProgress();
      counter.awaitProgress();
      Awaitility.await("money moves").atMost(PATIENCE).until(() -> bank.transfers() > transfers);
    }
  }

  @Test
  void nothingIsLostWhileNodesJoinDrainAndAreKilled() throws Exception {
    try (var cluster =
        Cluster.of(3, "placement", "--replace-dead-after=15s", "--snapshot-bytes=1048576")) {
      found(cluster);
      try (var bank = new Bank(cluster.runningEndpoints());
          var orders = new CheckedLoad(cluster, "orders", 2, PAUSE, 1);
          var stock = new CheckedLoad(cluster, "stock", 2, PAUSE, 2);
          var counter = new LockedCounter(cluster, "locks")) {
        open(cluster, bank);
        var teller = Thread.ofPlatform().daemon().start(bank::work);
        var load = new Load(orders, stock, counter, bank);
        grow(cluster, load);
        drain(cluster, load);
        loseNode(cluster, load);
        loseZone(cluster, load);

        bank.stopWork();
        teller.join();
        assertThat(bank.audit().values().stream().mapToInt(sum -> sum).sum())
            .isEqualTo(bank.total());
        counter.judge();
        orders.judge(votersOf(cluster, "orders"));
        stock.judge(votersOf(cluster, "stock"));
      }
      checkCommands(cluster);
    }
  }

  private static void found(Cluster cluster) throws Exception {
    for (int node = 1; node <= 3; node++) {
      start(cluster, node);
    }
    IntStream.rangeClosed(1, 3).forEach(cluster::awaitReady);
    try (var client = cluster.connect()) {
      NEW_GROUPS.forEach(group -> client.groups().create(group, "", GroupOptions.NONE.replicas(3)));
    }
    var refused = run(cluster, "member", "drain", "n1");
    assertThat(refused.exit()).isEqualTo(1);
    assertThat(refused.err()).contains("add a node first");
  }

  /// The groups of the bank get their number of replicas when they exist already.
  private static void open(Cluster cluster, Bank bank) {
    bank.open();
    try (var client = cluster.connect()) {
      BANK_GROUPS.forEach(group -> client.groups().configure(group, GroupOptions.NONE.replicas(3)));
    }
  }

  private static void start(Cluster cluster, int node) throws IOException {
    var program = Cluster.quorate("server");
    program.add(1, "QUORATE_JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1");
    cluster.useProgram(node, program);
    cluster.start(node, "--zone=" + ZONES.get((node - 1) % ZONES.size()));
  }

  private static void grow(Cluster cluster, Load load) throws Exception {
    while (cluster.size() < NODES) {
      int node = cluster.extend();
      try (var client = cluster.connect()) {
        client.within(PATIENCE).membership().add(List.of(cluster.peerUrl(node)));
      }
      start(cluster, node);
      await(cluster, now -> assertThat(now.changes().isSettled()).isTrue());
    }
    awaitBalance(cluster);
    load.awaitProgress();
  }

  private static void drain(Cluster cluster, Load load) throws Exception {
    assertThat(run(cluster, "member", "drain", "n1").success()).isEqualTo("drained n1");
    await(
        cluster,
        now ->
            assertThat(now.groupsOn(idOf(now, 1)))
                .singleElement()
                .satisfies(group -> assertThat(group.learners()).contains(idOf(now, 1))));
    load.awaitProgress();
    assertThat(cluster.awaitSuccess("status")).contains("drained");
    run(cluster, "member", "drain", "n1", "--undo").success();
    awaitBalance(cluster);
  }

  /// Kills a node, and checks that the other nodes take over its replicas, and that it gets its
  /// share again when it returns.
  private static void loseNode(Cluster cluster, Load load) throws Exception {
    cluster.kill(5);
    load.awaitProgress();
    await(cluster, now -> assertThat(placedOn(now, idOf(now, 5))).isZero());
    start(cluster, 5);
    awaitBalance(cluster);
  }

  private static void loseZone(Cluster cluster, Load load) throws Exception {
    var zone = List.of(1, 4, 7);
    zone.forEach(cluster::kill);
    load.awaitProgress();
    for (int node : zone) {
      start(cluster, node);
    }
    awaitBalance(cluster);
    load.awaitProgress();
  }

  /// Each zone has one replica of each group. So a node has three of the seven groups on average:
  /// two or three in the zone of three nodes, and three or four in the others.
  private static void awaitBalance(Cluster cluster) {
    await(
        cluster,
        now -> {
          assertThat(now.changes().isSettled()).isTrue();
          assertThat(now.changes().nodes()).hasSize(NODES).allMatch(Changes.Node::isUp);
          assertThat(now.groups()).allMatch(group -> group.neededZones().isEmpty());
          assertThat(now.group("default").orElseThrow().voters()).hasSize(NODES);
          for (var node : now.nodes()) {
            long least = node.zone().equals("a") ? 2 : 3;
            assertThat(placedOn(now, node.nodeId())).isBetween(least, least + 1);
          }
        });
  }

  /// Checks that no command reports a node without a replica of a group as a problem.
  private static void checkCommands(Cluster cluster) throws Exception {
    assertThat(cluster.awaitSuccess("status", "--map")).contains("(zone)", "L leader");
    assertThat(run(cluster, "group", "list").success()).contains("REPLICAS");
    assertThat(run(cluster, "group", "describe", "orders").success()).doesNotContain("stock");
    assertThat(run(cluster, "hashkv", "--group=orders").success()).endsWith("all agree");
    assertThat(run(cluster, "defrag", "--group=orders").success().lines()).hasSize(1 + 3);

    var voters = IntStream.of(votersOf(cluster, "orders")).boxed().toList();
    int other =
        IntStream.rangeClosed(1, NODES).filter(n -> !voters.contains(n)).min().orElseThrow();
    run(cluster, "move-leader", "n" + voters.getFirst(), "--group=orders").success();
    assertThat(run(cluster, "move-leader", "n" + other, "--group=orders").err())
        .contains("does not vote in the group orders");
    var elsewhere =
        Cluster.quorate("status", "--group=orders", "--endpoints=" + cluster.endpoint(other));
    assertThat(Cluster.run(elsewhere).err()).contains("no endpoint has a replica");
  }

  /// A command may wait for several moves.
  private static Cluster.Ran run(Cluster cluster, String... arguments) throws Exception {
    return Cluster.run(new ProcessBuilder(cluster.commandLine(arguments)), MOVES);
  }

  private static void await(Cluster cluster, Consumer<Placement> check) {
    try (var client = cluster.connect()) {
      Awaitility.await()
          .atMost(MOVES)
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() -> assertThat(client.membership().placement()).satisfies(check));
    }
  }

  private static long placedOn(Placement placement, long node) {
    return placement.groupsOn(node).stream().filter(group -> group.replicas() > 0).count();
  }

  private static long idOf(Placement placement, int node) {
    return placement.changes().nodes().stream()
        .filter(each -> each.member().name().equals("n" + node))
        .findFirst()
        .orElseThrow()
        .member()
        .nodeId();
  }

  static int[] votersOf(Cluster cluster, String group) {
    try (var client = cluster.connect()) {
      var placement = client.membership().placement();
      var voters = placement.group(group).orElseThrow().voters();
      return IntStream.rangeClosed(1, cluster.size())
          .filter(node -> voters.contains(idOf(placement, node)))
          .toArray();
    }
  }
}
