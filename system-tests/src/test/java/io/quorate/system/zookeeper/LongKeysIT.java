package io.quorate.system.zookeeper;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.system.Node;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// A node limits the very long keys that it stores, whatever their protocol.
@SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
class LongKeysIT {
  private static final String LONG = "x".repeat(900_000);

  @Test
  void longKeysAreRefusedUntilOthersAreDeleted() throws Exception {
    try (var cluster = TreeCluster.withGroup(1, "long-keys", "--cache-size=32MiB");
        var node = Node.at(cluster.nodes.endpoint(1));
        var tree = TreeCluster.connect(cluster.address(1))) {
      tree.create("/a" + LONG, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      tree.delete("/a" + LONG, -1);
      // One key is enough. A second one would be refused for good if a flush came before it.
      Awaitility.await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> node.put("long/0" + LONG, "") > 0);
      cluster.nodes.awaitSuccess("defrag"); // writes it to a file

      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> node.put("long/" + LONG, ""))
                  .hasMessageContaining("no memory for more keys"));
      // The other group still gets a share, and no more.
      tree.create("/b" + LONG, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 20; i++) {
                  tree.create("/b" + i + LONG, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                }
              })
          .isInstanceOf(KeeperException.class);
      assertThat(tree.create("/c", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
          .isEqualTo("/c");

      cluster.nodes.awaitSuccess("del", "--prefix", "long/");
      cluster.nodes.awaitSuccess("compact", String.valueOf(node.put("short", "")));
      cluster.nodes.awaitSuccess("defrag");
      Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> node.put(LONG, "") > 0);
    }
  }
}
