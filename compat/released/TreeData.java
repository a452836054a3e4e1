import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.ByteSequence;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/// The steps of `write` that record a tree and a long lease. `RecordedTree` knows the paths.
public final class TreeData {
  private static final Duration LEASE_TTL = Duration.ofDays(100);

  /// A group records the time of its long leases every ten seconds.
  private static final Duration LEASE_AGE = Duration.ofSeconds(75);

  private TreeData() {}

  /// @param arguments the step, and the address of a node for etcd's clients
  public static void main(String[] arguments) throws Exception {
    var endpoint = arguments[1];
    switch (arguments[0]) {
      case "fill" -> fill(endpoint);
      case "more" -> more(connect(endpoint));
      case "describe" -> describe(connect(endpoint), "/app");
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(0);
  }

  static ZooKeeper connect(String endpoint) throws Exception {
    var connected = new CountDownLatch(1);
    var tree =
        new ZooKeeper(
            endpoint.replace(":2379", ":2181"),
            40_000,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            });
    connected.await();
    tree.addAuthInfo("digest", "ann:ann's secret".getBytes(UTF_8));
    return tree;
  }

  private static void fill(String endpoint) throws Exception {
    var client =
        QuorateClient.builder().endpoints(endpoint).retryFor(Duration.ofMinutes(1)).build();
    long lease = client.leases().grant(LEASE_TTL).id();
    client.put(Put.of(ByteSequence.of("long"), ByteSequence.of("leased")).lease(lease));
    client.groups().create("tree", "zab");

    var tree = connect(endpoint);
    var open = Ids.OPEN_ACL_UNSAFE;
    tree.create("/app", null, open, CreateMode.PERSISTENT);
    tree.create("/app/grün", new byte[0], open, CreateMode.PERSISTENT);
    tree.create("/app/large", "x".repeat(2_000).getBytes(UTF_8), open, CreateMode.PERSISTENT);
    tree.create("/app/secret", new byte[] {0, -1}, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    tree.create("/app/config", "old".getBytes(UTF_8), open, CreateMode.PERSISTENT);
    tree.setData("/app/config", "new".getBytes(UTF_8), 0);
    var readOnly = new ACL(Perms.READ, new Id("ip", "127.0.0.0/8"));
    var writer = new ACL(Perms.ALL, new Id("auth", ""));
    // ZooKeeper's client asks whether the list contains null, which `List.of` refuses.
    tree.setACL("/app/config", Arrays.asList(readOnly, writer), 0);
    tree.create("/app/container", null, open, CreateMode.CONTAINER);
    tree.create("/app/container/child", null, open, CreateMode.PERSISTENT);
    long decade = Duration.ofDays(3_650).toMillis();
    tree.create("/app/expiring", null, open, CreateMode.PERSISTENT_WITH_TTL, new Stat(), decade);

    // The last numbers are deleted, so the next one does not follow from the children.
    tree.create("/app/queue", null, open, CreateMode.PERSISTENT);
    for (int i = 0; i < 5; i++) {
      tree.create("/app/queue/job-", null, open, CreateMode.PERSISTENT_SEQUENTIAL);
    }
    tree.delete("/app/queue/job-0000000003", 0);
    tree.delete("/app/queue/job-0000000004", 0);
    tree.close();
    Thread.sleep(LEASE_AGE);
  }

  private static void more(ZooKeeper tree) throws Exception {
    // Requests that do not wait for their answers put reads between the writes of one command.
    for (int i = 0; i < 50; i++) {
      tree.setData("/app/large", ("" + i).repeat(1_000).getBytes(UTF_8), -1, (_, _, _, _) -> {}, 0);
      tree.exists("/app/large", false, (_, _, _, _) -> {}, 0);
    }
    tree.multi(
        List.of(
            Op.create("/app/late", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT),
            Op.setData("/app/grün", "late".getBytes(UTF_8), 0)));
    tree.close();
  }

  /// Prints a line for each znode, as `RecordedTree` does.
  private static void describe(ZooKeeper tree, String path) throws Exception {
    var stat = new Stat();
    var data = tree.getData(path, false, stat);
    var hex = data == null ? "null" : HexFormat.of().formatHex(data);
    var line = "%s %s %s %s".formatted(path, hex, stat, tree.getACL(path, null));
    System.out.write((line.replace("\n", "") + "\n").getBytes(UTF_8));
    System.out.flush();
    for (var child : tree.getChildren(path, false).stream().sorted().toList()) {
      describe(tree, path + "/" + child);
    }
  }
}
