package io.quorate.system.options;

import static io.quorate.system.LocalNodes.CALM;
import static io.quorate.system.LocalNodes.STEADY;
import static io.quorate.system.LocalNodes.await;
import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.client.NodeStatus;
import io.quorate.client.ProtocolSwitch;
import io.quorate.client.QuorateClient;
import io.quorate.system.Cluster;
import io.quorate.system.LocalNodes;
import io.quorate.system.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The effects of the options of consensus, whether a flag, a command or a client has set them.
///
/// Times are only checked as lower bounds, which hold on any host.
class ConsensusOptionsIT {
  @TempDir Path directory = Path.of("");

  @Test
  void groupsRunTheirProtocols() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      nodes.start("--protocol=zab");
      var client = nodes.client(1);
      awaitRole(client, "default", "leading");

      nodes.command("group", "create", "orders", "--protocol=raft");
      awaitRole(client, "orders", "leader");
      nodes.command("protocol", "switch", "zab", "--group=orders");
      awaitRole(client, "orders", "leading");
      client.groups().switchProtocol("orders", ProtocolSwitch.to("raft"));
      awaitRole(client, "orders", "leader");
    }
  }

  /// The consensus machine names its role, and only Zab's is `leading`.
  private static void awaitRole(QuorateClient client, String group, String role) {
    await()
        .untilAsserted(() ->
            assertThat(client.inGroup(group).status().replicas())
                .filteredOn(replica -> replica.group().equals(group))
                .extracting(NodeStatus.Replica::role)
                .containsExactly(role));
  }

  @Test
  void flagsSetTheQuorums() throws Exception {
    try (var nodes = new LocalNodes(directory, 3)) {
      nodes.start(CALM, "--electing-quorum=3", "--deciding-quorum=1");
      leaderWorksAlone(nodes);
    }
  }

  @Test
  void commandSetsTheQuorums() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes);
      nodes.command("protocol", "switch", "raft", "--electing-quorum=3", "--deciding-quorum=1");
      leaderWorksAlone(nodes);
    }
  }

  @Test
  void clientSetsTheQuorums() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes);
      change(nodes, ProtocolSwitch.to("raft").electingQuorum(3).decidingQuorum(1));
      leaderWorksAlone(nodes);
    }
  }

  @Test
  void leaderlessReadsNeedNoLeader() throws Exception {
    try (var cluster =
            Cluster.of(3, "leaderless", STEADY, "--protocol=paxos", "--leaderless-reads")
                .startAll();
        var client = cluster.connect()) {
      // A read waits for the entries that the paused leader has left undecided, as at a start.
      cluster.awaitLog(cluster.awaitLeader(), "the cluster has feature level");
      followerReadsWhileTheLeaderIsPaused(cluster);

      client.groups().switchProtocol("default", ProtocolSwitch.to("paxos").leaderlessReads(false));
      cluster.command("protocol", "switch", "paxos", "--leaderless-reads").success();
      followerReadsWhileTheLeaderIsPaused(cluster);

      cluster.command("protocol", "switch", "paxos", "--leaderless-reads=false").success();
      client.groups().switchProtocol("default", ProtocolSwitch.to("paxos").leaderlessReads(true));
      followerReadsWhileTheLeaderIsPaused(cluster);
    }
  }

  private static void followerReadsWhileTheLeaderIsPaused(Cluster cluster) throws Exception {
    int leader = cluster.awaitLeader();
    try (var client = QuorateClient.connect(cluster.endpoint(1 + leader % 3)).within(PATIENCE)) {
      client.put("a", "b");
      long term = client.status().replicas().getFirst().term();
      cluster.signal(leader, "STOP");
      assertThat(client.get("a")).isPresent();
      assertThat(client.status().replicas().getFirst().term()).isEqualTo(term);
      cluster.signal(leader, "CONT");
    }
  }

  /// The write needs a deciding quorum of one. The read needs an electing quorum of all, because
  /// only then can no other leader exist.
  private static void leaderWorksAlone(LocalNodes nodes) throws Exception {
    nodes.client(1).put("a", "with the others");
    var leader = nodes.server(1).summary().leader();
    int survivor = Integer.parseInt(leader.substring(1));
    for (int node = 1; node <= 3; node++) {
      if (node != survivor) {
        nodes.stop(node);
      }
    }
    var client = nodes.client(survivor);
    client.put("a", "alone");
    assertThat(client.get("a").orElseThrow().value()).hasToString("alone");
  }

  @Test
  void flagGivesTheLeaderALease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes, "--leader-lease=120000");
      leaderReadsAlone(nodes);
    }
  }

  @Test
  void commandGivesTheLeaderALease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes);
      nodes.command("protocol", "switch", "raft", "--leader-lease=120000");
      leaderReadsAlone(nodes);
    }
  }

  @Test
  void clientGivesTheLeaderALease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes);
      change(nodes, ProtocolSwitch.to("raft").leaderLease(Duration.ofMinutes(2)));
      leaderReadsAlone(nodes);
    }
  }

  @Test
  void flagForTheDriftShortensTheLease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes, "--leader-lease=120000", "--clock-drift=499999");
      leaderCannotReadAlone(nodes);
    }
  }

  @Test
  void commandForTheDriftShortensTheLease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes, "--leader-lease=120000");
      nodes.command("protocol", "switch", "raft", "--clock-drift=499999");
      leaderCannotReadAlone(nodes);
    }
  }

  @Test
  void clientsDriftShortensTheLease() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      grown(nodes, "--leader-lease=120000");
      change(nodes, ProtocolSwitch.to("raft").clockDrift(499_999));
      leaderCannotReadAlone(nodes);
    }
  }

  private static void leaderReadsAlone(LocalNodes nodes) throws Exception {
    assertThat(withoutFollowers(nodes).get("a")).isPresent();
  }

  /// Asserts that the leader cannot serve a linearizable read without its followers. With the
  /// largest clock drift, only a quarter of a millisecond of a two-minute lease is usable.
  private static void leaderCannotReadAlone(LocalNodes nodes) throws Exception {
    withoutFollowers(nodes);
    // The Java client would repeat the read.
    try (var node = Node.at(nodes.member(1).endpoint())) {
      var kv = KVGrpc.newBlockingStub(node.channel());
      var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      var local = read.toBuilder().setSerializable(true).build();
      assertThat(kv.withDeadlineAfter(PATIENCE).range(local).getCount()).isOne();
      assertThatThrownBy(() -> kv.withDeadlineAfter(Duration.ofSeconds(1)).range(read))
          .isInstanceOf(StatusRuntimeException.class);
    }
  }

  /// Stops both followers, and returns a client of the leader. A read before that shows that a
  /// follower has confirmed a heartbeat round, which starts the leader lease.
  private static QuorateClient withoutFollowers(LocalNodes nodes) throws InterruptedException {
    var client = nodes.client(1);
    client.put("a", "b");
    client.get("a");
    nodes.stop(2);
    nodes.stop(3);
    return client;
  }

  /// Grows a cluster to three nodes. The first one leads without an election, for which a new
  /// cluster would have to wait as long as a lease lasts. With only two nodes, the leader could
  /// always confirm reads alone.
  private static void grown(LocalNodes nodes, String... flags) throws Exception {
    var all = new ArrayList<>(List.of(flags));
    all.add(STEADY);
    nodes.start(all.toArray(String[]::new));
    for (int node = 2; node <= 3; node++) {
      nodes.grow(all.toArray(String[]::new));
    }
  }

  private static void change(LocalNodes nodes, ProtocolSwitch target) {
    nodes.client(1).groups().switchProtocol("default", target);
  }

  @Test
  void leaderWithoutAQuorumStaysForTheElectionTimeout() throws Exception {
    try (var nodes = new LocalNodes(directory, 1)) {
      nodes.start("--election-timeout=8000");
      long start = System.nanoTime();
      nodes.grow("--election-timeout=8000");
      nodes.stop(2);
      await().until(() -> nodes.metric("etcd_server_is_leader") == 0);
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(8));
    }
  }

  /// A node that starts gives a leader two heartbeats to show itself.
  @Test
  void firstElectionWaitsForTwoHeartbeats() throws Exception {
    try (var nodes = new LocalNodes(directory, 2)) {
      long start = System.nanoTime();
      nodes.start("--heartbeat-interval=2000", "--election-timeout=10000");
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(4));
    }
  }
}
