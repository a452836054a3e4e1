package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Changes;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.Follow;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Changes the members of real processes under a [CheckedLoad].
class MemberChangesIT {
  private static final int WRITERS = 4;

  /// The nodes trim their logs often, so that new ones need images.
  private static final String SMALL_LOG = "--snapshot-bytes=1048576";

  private static long idOf(QuorateClient client, int node) {
    return client.membership().list().stream()
        .filter(each -> each.name().equals("n" + node))
        .findFirst()
        .orElseThrow()
        .nodeId();
  }

  private static void remove(Cluster cluster, int node) throws InterruptedException {
    try (var client = cluster.connect()) {
      client.membership().remove(idOf(client, node));
    }
    assertThat(cluster.awaitExit(node)).isZero();
    assertThat(cluster.data(node).resolve("removed")).exists();
  }

  /// Writes have to succeed while the two new voters are not started.
  private static void addTwo(Cluster cluster, CheckedLoad load) throws Exception {
    for (int i = 0; i < 2; i++) {
      int node = cluster.extend();
      try (var client = cluster.connect()) {
        client.membership().add(List.of(cluster.peerUrl(node)));
      }
      load.awaitProgress();
      cluster.start(node);
      cluster.awaitMembers(
          IntStream.rangeClosed(1, node).mapToObj(each -> "n" + each).toArray(String[]::new));
    }
  }

  @Test
  void clusterGrowsFromOneToFiveNodesAndBack() throws Exception {
    try (var cluster = Cluster.of(1, "grow", "--protocol=paxos", SMALL_LOG).startAll();
        var load = new CheckedLoad(cluster, WRITERS, 1)) {
      addTwo(cluster, load);
      addTwo(cluster, load);
      for (int node = 1; node <= 4; node++) {
        remove(cluster, node);
        load.awaitProgress();
      }
      cluster.awaitMembers("n5");
      load.judge(5);
    }
  }

  @Test
  void allNodesAreReplacedAroundASwitchAndTheLeaderIsRemoved() throws Exception {
    try (var cluster = Cluster.of(3, "replace", SMALL_LOG).startAll();
        var load = new CheckedLoad(cluster, WRITERS, 2)) {
      load.awaitProgress();
      replaceBeforeStart(cluster, 1);
      load.awaitProgress();
      cluster.command("protocol", "switch", "zab").success();
      replaceAfterStart(cluster, 2);
      load.awaitProgress();
      cluster.command("protocol", "switch", "paxos").success();
      replaceAfterStart(cluster, 3);
      load.awaitProgress();
      cluster.awaitMembers("n1", "n2", "n3");

      int leader = cluster.awaitLeader();
      remove(cluster, leader);
      load.awaitProgress();
      load.judge(IntStream.rangeClosed(1, 3).filter(node -> node != leader).toArray());
    }
  }

  /// The command prints the next step, and can be interrupted and repeated.
  private static void replaceBeforeStart(Cluster cluster, int node) throws Exception {
    cluster.wipe(node);
    awaitDown(cluster, node);
    var command = cluster.commandLine("member", "replace", "n" + node);
    try (var interrupted = new Follow(command)) {
      interrupted.await("waits for an empty node at " + cluster.peerUrl(node));
      assertThat(interrupted.terminate()).isNotZero();
      interrupted.await("The replacement continues");
    }
    try (var repeated = new Follow(command)) {
      repeated.await("--initial-cluster-state=existing");
      cluster.start(node, "--initial-cluster-state=existing");
      assertThat(repeated.exit()).as("%s", repeated.lines()).isZero();
      assertThat(repeated.lines()).endsWith("replaced n" + node);
    }
  }

  /// The node starts with unchanged flags, as under a supervisor.
  private static void replaceAfterStart(Cluster cluster, int node) throws Exception {
    cluster.wipe(node);
    cluster.start(node);
    cluster.awaitLog(node, "quorate member replace n" + node);
    var command = new ProcessBuilder(cluster.commandLine("member", "replace", "n" + node));
    // A thousand groups take minutes on a busy host.
    var ran = Cluster.run(command, PATIENCE.multipliedBy(10));
    assertThat(ran.success()).endsWith("replaced n" + node);
  }

  private static void awaitDown(Cluster cluster, int node) {
    try (var client = cluster.connect()) {
      long id = idOf(client, node);
      Awaitility.await()
          .atMost(PATIENCE)
          .until(() -> client.membership().changes().node(id).filter(Changes.Node::isUp).isEmpty());
    }
  }

  @Test
  void emptyNodesJoinWithoutACommand() throws Exception {
    try (var cluster = Cluster.of(3, "auto-join", "--auto-join=true", "--protocol=zab").startAll();
        var load = new CheckedLoad(cluster, WRITERS, 3);
        var client = cluster.connect()) {
      load.awaitProgress();
      long lost = idOf(client, 2);
      cluster.wipe(2);
      cluster.start(2);
      cluster.awaitReady(2);
      cluster.awaitMembers("n1", "n2", "n3");
      assertThat(idOf(client, 2)).isNotEqualTo(lost);

      cluster.start(cluster.extend());
      cluster.awaitMembers("n1", "n2", "n3", "n4");
      load.awaitProgress();
      load.judge(1, 2, 3, 4);
    }
  }

  @Test
  void nodeWithAThousandGroupsIsReplaced() throws Exception {
    var groups = IntStream.range(0, 1_000).mapToObj(i -> "g" + i).toList();
    try (var cluster = Cluster.of(3, "replace-groups").startAll();
        var client = cluster.connect()) {
      var protocols = List.of("raft", "paxos", "zab");
      for (int i = 0; i < groups.size(); i++) {
        client.groups().create(groups.get(i), protocols.get(i % protocols.size()));
        client.inGroup(groups.get(i)).put("name", groups.get(i));
      }
      try (var load = new CheckedLoad(cluster, WRITERS, 4)) {
        // On a busy machine, the elections of 333 groups can outlast the timeout of a command.
        cluster.kill(3);
        try (var survivors = cluster.connect()) {
          groups.forEach(group -> assertThat(survivors.inGroup(group).get("name")).isPresent());
        }
        replaceAfterStart(cluster, 3);
        load.awaitProgress();
        load.judge(1, 2, 3);
      }
      // From now on, each group needs the vote of the new node.
      cluster.kill(1);
      var replaced = client.only(2);
      for (var group : groups) {
        assertThat(replaced.inGroup(group).get("name").orElseThrow().value()).hasToString(group);
      }
    }
  }
}
