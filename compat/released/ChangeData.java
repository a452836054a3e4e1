import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Operation;
import io.quorate.client.Permission;
import io.quorate.client.ProtocolSwitch;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.Transaction;
import io.quorate.server.rocksdb.RocksEngines;
import io.quorate.store.storage.mvcc.Meta;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The steps of `write` that record later eras, users and large deletes. `RecordedChanges` knows
/// the keys.
public final class ChangeData {
  private static final int KEYS = 20_000;
  private static final int PUTS_PER_REQUEST = 125;

  /// With keys of this size, the slices take longer than the stop of a node.
  private static final String PADDING = "x".repeat(1_000);

  private ChangeData() {}

  /// @param arguments the step, and the address of a node. `stop` also takes the processes of the
  ///   nodes, and `pending` takes their data directories instead
  public static void main(String[] arguments) throws Exception {
    var rest = List.of(arguments).subList(1, arguments.length);
    boolean isDone = true;
    switch (arguments[0]) {
      case "switch" -> switchProtocols(connect(rest));
      case "users" -> addUsers(connect(rest));
      case "stop" -> stop(connect(rest), rest.subList(1, rest.size()));
      case "pending" -> isDone = rest.stream().anyMatch(ChangeData::hasPendingDelete);
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(isDone ? 0 : 1);
  }

  private static QuorateClient connect(List<String> arguments) {
    return QuorateClient.builder()
        .endpoints(arguments.getFirst())
        .user("root", "root's secret")
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  private static KeyRange prefix(String text) {
    return KeyRange.prefix(ByteSequence.of(text));
  }

  private static void switchProtocols(QuorateClient client) {
    client.groups().create("orders", "paxos");
    client.put("app/before", "raft");
    client.inGroup("orders").put("open/before", "paxos");
    client.groups().switchProtocol("default", "zab");
    var leased = ProtocolSwitch.to("raft").leaderLease(Duration.ofMillis(500));
    client.groups().switchProtocol("orders", leased);
    client.put("app/after", "zab");
    client.inGroup("orders").put("open/after", "raft");
  }

  private static void addUsers(QuorateClient client) {
    var auth = client.auth();
    auth.addUser("root", "root's secret");
    auth.grantRole("root", "root");
    auth.addUser("app", "app's secret");
    auth.addRole("app");
    auth.grantPermission("app", Permission.Access.READWRITE, prefix("app/"));
    client.inGroup("orders").auth().grantPermission("app", Permission.Access.READ, prefix("open/"));
    auth.grantRole("app", "app");
    auth.enable();
  }

  /// Stops the nodes while they write the slices of a delete, which a put of a deleted key has
  /// followed. After SIGKILL, they would only have the commands in their journals.
  private static void stop(QuorateClient client, List<String> pids) {
    var nodes =
        pids.stream().map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow()).toList();
    var puts = new ArrayList<Operation>();
    for (int key = 0; key < KEYS; key++) {
      puts.add(Put.of(ByteSequence.of("large/" + key + PADDING), ByteSequence.of("")));
      if (puts.size() == PUTS_PER_REQUEST) {
        client.transact(new Transaction(List.of(), puts, List.of()));
        puts.clear();
      }
    }
    client.delete(Delete.of(prefix("large/")));
    client.put("large/" + (KEYS - 1) + PADDING, "again");
    nodes.forEach(ProcessHandle::destroy);
  }

  private static boolean hasPendingDelete(String directory) {
    try (var engines = new RocksEngines(Path.of(directory, "store"));
        var engine = engines.open(engines.list().getFirst())) {
      return !Meta.pendingDeletes(engine).isEmpty();
    }
  }
}
