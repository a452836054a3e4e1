package io.quorate.system.packaging;

import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.system.zookeeper.TreeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/// Checks the data that `compat/released/TreeData.java` has written.
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
final class RecordedTree {
  private static final Duration LEASE_TTL = Duration.ofDays(100);

  /// The lease was 75 s old. The group counts that time in steps of 10 s, and rounds it down.
  private static final Duration USED_AT_LEAST = Duration.ofSeconds(50);

  private RecordedTree() {}

  /// The address for ZooKeeper's clients of a recorded node.
  static String addressAt(String endpoint) {
    return endpoint.replace(":2379", ":2181");
  }

  static String listenFlag(String address) {
    return "--listen-zookeeper-urls=tcp://%s/tree".formatted(address);
  }

  /// Checks the remaining time of the recorded lease. Call this right after the start, because the
  /// lease keeps running down.
  static void checkLongLease(String endpoint) {
    try (var client = QuorateClient.connect(endpoint).within(PATIENCE)) {
      long lease = client.get("long").orElseThrow().lease();
      assertThat(Duration.ofSeconds(client.leases().status(lease, false).remaining()))
          .isBetween(LEASE_TTL.minusHours(1), LEASE_TTL.minus(USED_AT_LEAST));
    }
  }

  /// Compares the data, the `Stat` and the ACL of each znode.
  static void checkZnodes(String address, Path expected) throws Exception {
    try (var ann = TreeCluster.connect(address)) {
      ann.addAuthInfo("digest", "ann:ann's secret".getBytes(UTF_8));
      assertThat(describe(ann, "/app")).isEqualTo(Files.readAllLines(expected));
    }
  }

  private static List<String> describe(ZooKeeper tree, String path) throws Exception {
    var stat = new Stat();
    var data = tree.getData(path, false, stat);
    var hex = data == null ? "null" : HexFormat.of().formatHex(data);
    var lines = new ArrayList<String>();
    lines.add("%s %s %s %s".formatted(path, hex, stat, tree.getACL(path, null)).replace("\n", ""));
    for (var child : tree.getChildren(path, false).stream().sorted().toList()) {
      lines.addAll(describe(tree, path + "/" + child));
    }
    return lines;
  }

  /// Checks the ACLs and the counter for sequential znodes. This check changes the tree, because it
  /// creates a znode.
  static void checkRightsAndSequence(String address) throws Exception {
    try (var stranger = TreeCluster.connect(address)) {
      assertThat(stranger.getData("/app/config", false, null)).asString(UTF_8).isEqualTo("new");
      assertThatThrownBy(() -> stranger.setData("/app/config", null, -1))
          .isInstanceOf(NoAuthException.class);
      assertThatThrownBy(() -> stranger.getData("/app/secret", false, null))
          .isInstanceOf(NoAuthException.class);
      assertThat(
              stranger.create(
                  "/app/queue/job-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
          .isEqualTo("/app/queue/job-0000000005");
    }
  }
}
