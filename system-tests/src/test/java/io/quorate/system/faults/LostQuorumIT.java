package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.NodeStatus;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.server.disk.Directories;
import io.quorate.system.Cluster;
import io.quorate.system.Releases;
import io.quorate.system.Suite;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Recovers a cluster from one node with `--force-new-cluster`.
class LostQuorumIT {
  private static final String FORCE = "--force-new-cluster";
  private static final List<String> GROUPS = List.of("default", "orders", "stock");

  private static QuorateClient connect(Cluster cluster, int node) {
    return QuorateClient.connect(cluster.endpoint(node)).within(PATIENCE);
  }

  /// The keys with a prefix, their values and revisions.
  private static List<String> content(QuorateClient client, String group, String prefix) {
    var all = Query.of(KeyRange.prefix(ByteSequence.of(prefix)));
    return client.inGroup(group).get(all).keyValues().stream()
        .map(each -> each.key() + "=" + each.value() + "@" + each.modRevision())
        .toList();
  }

  private static List<List<String>> content(QuorateClient client) {
    return GROUPS.stream().map(group -> content(client, group, "k")).toList();
  }

  private static void write(QuorateClient client) {
    client.groups().create("orders", "zab");
    client.groups().create("stock", "raft");
    for (int i = 0; i < 20; i++) {
      client.inGroup(GROUPS.get(i % GROUPS.size())).put("k" + i, "v");
    }
    client.atomically(transaction -> {
      GROUPS.forEach(group -> transaction.in(group).put("k", "together"));
      return true;
    });
  }

  @Test
  void oneOfThreeNodesKeepsAllGroupsAndTheClusterGrowsAgain() throws Exception {
    try (var cluster = Cluster.of(3, "lost-quorum", "--protocol=paxos").startAll()) {
      List<List<String>> written;
      long oldId;
      try (var client = connect(cluster, 1)) {
        write(client);
        written = content(client);
        oldId = client.status().clusterId();
      }
      List.of(1, 2, 3).forEach(cluster::kill);

      cluster.start(1, FORCE);
      cluster.awaitLog(1, "this node is now the only member");
      cluster.awaitReady(1);
      long newId;
      try (var client = connect(cluster, 1)) {
        newId = client.status().clusterId();
        assertThat(newId).isNotEqualTo(oldId);
        assertThat(content(client)).isEqualTo(written);
        assertThat(client.groups().list())
            .map(group -> group.name() + " " + group.protocol())
            .containsExactly("default paxos", "orders zab", "stock raft");
        GROUPS.forEach(group -> client.inGroup(group).put("k-after", "v"));
        written = content(client);
      }

      // The node restarts with the flag still set, as when it stays in a pod's manifest.
      cluster.kill(1);
      cluster.start(1, FORCE);
      cluster.awaitLog(1, "ignored --force-new-cluster");
      cluster.awaitReady(1);
      cluster.kill(1);
      var withoutCluster =
          cluster.flags(1).stream().filter(flag -> !flag.matches("--(initial-|protocol).*"));
      cluster.startWith(1, withoutCluster.toArray(String[]::new));
      cluster.awaitReady(1);
      try (var client = connect(cluster, 1)) {
        assertThat(client.status().clusterId()).isEqualTo(newId);
        assertThat(content(client)).isEqualTo(written);
      }

      for (int node : List.of(2, 3)) {
        Directories.delete(cluster.data(node));
        var url = "--peer-urls=http://127.0.0.1:" + cluster.peerPort(node);
        quorate(cluster, 1, "member", "add", "n" + node, url);
        cluster.start(node, "--initial-cluster-state=existing");
        awaitVotes(cluster, node);
      }
      quorate(cluster, 1, "protocol", "switch", "raft", "--group=orders");
      try (var client = connect(cluster, 3)) {
        GROUPS.forEach(group -> client.inGroup(group).put("k-grown", "v"));
        written = content(client);
      }

      // The next survivor is no founder, and its groups have had several eras.
      List.of(1, 2, 3).forEach(cluster::kill);
      cluster.start(3, "--initial-cluster-state=existing", FORCE);
      cluster.awaitReady(3);
      try (var client = connect(cluster, 3)) {
        assertThat(client.status().clusterId()).isNotEqualTo(newId);
        assertThat(content(client)).isEqualTo(written);
        assertThat(client.groups().list())
            .map(group -> group.name() + " " + group.protocol())
            .containsExactly("default paxos", "orders raft", "stock raft");
      }
    }
  }

  private static void quorate(Cluster cluster, int node, String... arguments) throws Exception {
    var command = Cluster.quorate(arguments);
    command.add("--endpoints=" + cluster.endpoint(node));
    var ran = Cluster.run(command);
    assertThat(ran.exit()).as("%s: %s", command, ran.err()).isZero();
  }

  /// Waits until `/readyz` succeeds, and checks that the node votes in all groups then.
  private static void awaitVotes(Cluster cluster, int node) {
    var page = URI.create("http://" + cluster.endpoint(node) + "/readyz");
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .untilAsserted(() -> page.toURL().openStream().close());
    try (var client = connect(cluster, node)) {
      assertThat(GROUPS)
          .flatMap(group -> client.inGroup(group).status().replicas())
          .map(NodeStatus.Replica::role)
          .hasSameSizeAs(GROUPS)
          .doesNotContain("learner");
    }
  }

  /// The node was killed while transactions across its groups were prepared.
  @Test
  @Tag(Suite.DATA)
  void dataOfVersion020AreRecovered() throws Exception {
    try (var cluster = Cluster.of(1, "lost-quorum-released")) {
      var archive = Releases.data("0.2.0").resolve("groups-1-prepared.tar.gz").toString();
      var directory = cluster.data(1).resolveSibling("unpacked");
      Files.createDirectories(directory);
      var tar = Cluster.run(List.of("tar", "-xzf", archive, "-C", directory.toString()));
      assertThat(tar.exit()).as(tar.err()).isZero();
      cluster.data(1, directory.resolve("n1"));
      cluster.start(1, FORCE);
      cluster.awaitReady(1);
      try (var client = connect(cluster, 1)) {
        assertThat(client.transactions().list()).isEmpty();
        var values =
            List.of("paxos", "raft", "zab").stream()
                .map(group -> content(client, group, "everywhere/"))
                .map(keys -> keys.stream().map(key -> key.replaceAll("@.*", "")).toList())
                .toList();
        assertThat(values)
            .allSatisfy(each -> assertThat(each).isNotEmpty().isEqualTo(values.getFirst()));
      }
    }
  }
}
