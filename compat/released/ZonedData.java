import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/// The steps of `write` that record the zones of a group, ACLs for logins, an open session, and a
/// store that is large enough to be copied as files. `RecordedZones` and `RecordedLogins` know the
/// keys and paths.
public final class ZonedData {
  /// Together they exceed the 8 MiB from which an image holds RocksDB's own files.
  private static final int KEYS = 12_000;

  /// Such a value stays in RocksDB, because it is too short for a value file.
  private static final int VALUE_BYTES = 900;

  /// The values repeat after more bytes than a block of RocksDB has, and within the window of gzip.
  /// So the store is large, and its archive is small.
  private static final int DIFFERENT_VALUES = 28;

  private static final int CONCURRENT_PUTS = 100;

  private ZonedData() {}

  /// @param arguments the step, and the address of a node for etcd's clients
  public static void main(String[] arguments) throws Exception {
    var endpoint = arguments[1];
    var client =
        QuorateClient.builder().endpoints(endpoint).retryFor(Duration.ofMinutes(1)).build();
    switch (arguments[0]) {
      case "keys" -> putKeys(client);
      case "groups" -> createGroups(client, endpoint);
      case "session" -> openSession(endpoint);
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void putKeys(QuorateClient client) {
    var puts = new ArrayList<CompletableFuture<?>>();
    for (int key = 0; key < KEYS; key++) {
      var value = new byte[VALUE_BYTES];
      new Random(key % DIFFERENT_VALUES).nextBytes(value);
      var put = Put.of(ByteSequence.of("copied/" + key), ByteSequence.of(value));
      puts.add(client.async().put(put));
      if (puts.size() == CONCURRENT_PUTS) {
        puts.forEach(CompletableFuture::join);
        puts.clear();
      }
    }
    puts.forEach(CompletableFuture::join);
  }

  private static void createGroups(QuorateClient client, String endpoint) throws Exception {
    var zones =
        GroupOptions.NONE
            .zones("zone-1", "zone-2", "zone-3")
            .learnerZones("zone-4")
            .leaderZone("zone-2");
    client.groups().create("near", "paxos", zones);
    client.inGroup("near").put("color", "green");

    client.groups().create("tree", "zab");
    var tree = TreeData.connect(endpoint);
    for (var owner : new Id[] {new Id("sasl", "ann"), new Id("x509", "CN=bob")}) {
      var scheme = owner.getScheme();
      // ZooKeeper's client asks whether the list contains null, which `List.of` refuses.
      var acl = Arrays.asList(new ACL(Perms.ALL, owner));
      tree.create("/" + scheme, scheme.getBytes(UTF_8), acl, CreateMode.PERSISTENT);
    }
    tree.close();
  }

  /// Prints the id and the password of a session that has reconnected, and leaves it open.
  private static void openSession(String endpoint) throws Exception {
    var tree = TreeData.connect(endpoint);
    tree.create("/held", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    tree.getTestable().closeSocket();
    while (!isServed(tree)) {
      Thread.sleep(100); // the client reconnects by itself
    }
    System.out.println(tree.getSessionId());
    System.out.println(HexFormat.of().formatHex(tree.getSessionPasswd()));
    System.out.flush();
  }

  private static boolean isServed(ZooKeeper tree) throws Exception {
    try {
      return tree.exists("/held", false) != null;
    } catch (ConnectionLossException e) {
      return false;
    }
  }
}
