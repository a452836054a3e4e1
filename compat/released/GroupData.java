import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.client.LockListener;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.TransactionStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/// The steps of `write` that record groups, sessions, locks and unfinished transactions.
/// `ReleasedDataIT` knows the keys.
public final class GroupData {
  /// Each group is named after its protocol.
  private static final List<String> GROUPS = List.of("paxos", "raft", "zab");

  private static final Duration LEASE = Duration.ofDays(100);
  private static final int WRITERS = 64;

  private GroupData() {}

  /// @param arguments the step, the address of a node, and for `crash` the processes of the nodes
  public static void main(String[] arguments) throws Exception {
    var client = QuorateClient.connect(arguments[1]).within(Duration.ofSeconds(60));
    boolean isDone = true;
    switch (arguments[0]) {
      case "fill" -> fill(client);
      case "crash" -> crash(client, List.of(arguments).subList(2, arguments.length));
      case "unfinished" -> isDone = hasUnfinished(arguments[1]);
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    Runtime.getRuntime().halt(isDone ? 0 : 1); // an orderly exit would release the locks
  }

  private static void fill(QuorateClient client) throws InterruptedException {
    client.groups().create("deleted");
    client.inGroup("deleted").put("key", "value");
    client.groups().delete("deleted");
    for (var name : GROUPS) {
      client.groups().create(name, name);
      var group = client.inGroup(name);
      var lock = group.lock("held", LEASE, new LockListener() {}).acquire();
      lock.guarded().put("token", String.valueOf(lock.token()));
      writeInSession(group, name);
      // More than one journal segment, so that lock and session reach the storage engine.
      for (int i = 0; i < 12; i++) {
        group.put("filler", "x".repeat(100_000));
      }
      group.delete("filler");
    }
  }

  /// Stores the id of a session as its first write, and does not acknowledge the answer.
  private static void writeInSession(QuorateClient group, String name) {
    var channel = ManagedChannelBuilder.forTarget(group.addresses().get(0)).usePlaintext().build();
    var headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER), name);
    var attach = MetadataUtils.newAttachHeadersInterceptor(headers);
    long lease = group.leases().grant(LEASE.toSeconds(), 0).id();
    var session =
        SessionsGrpc.newBlockingStub(channel)
            .withInterceptors(attach)
            .open(OpenSessionRequest.newBuilder().setLeaseId(lease).build())
            .getSession();
    headers.put(
        Metadata.Key.of("quorate-session", Metadata.ASCII_STRING_MARSHALLER), session + "/1");
    KVGrpc.newBlockingStub(channel)
        .withInterceptors(attach)
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("session"))
                .setValue(ByteString.copyFromUtf8(session))
                .build());
    channel.shutdownNow();
  }

  /// Kills the nodes while transactions write the same keys to all groups.
  private static void crash(QuorateClient client, List<String> pids) throws InterruptedException {
    var nodes =
        pids.stream().map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow()).toList();
    var commits = new CountDownLatch(2 * WRITERS);
    for (int writer = 0; writer < WRITERS; writer++) {
      var key = "everywhere/" + writer;
      Runnable write =
          () -> {
            for (int round = 0; ; round++) {
              var transaction = client.begin();
              for (var name : GROUPS) {
                transaction.in(name).put(key, "round " + round);
              }
              // Otherwise all transactions are in the same phase.
              LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(400_000_000));
              transaction.commit();
              commits.countDown();
            }
          };
      new Thread(write).start();
    }
    commits.await();
    Thread.sleep(500);
    nodes.forEach(ProcessHandle::destroyForcibly);
  }

  /// Whether a starting cluster has prepared transactions, both with and without a decision.
  private static boolean hasUnfinished(String address) throws InterruptedException {
    for (int attempt = 0; attempt < 600; attempt++) {
      try (var client = QuorateClient.connect(address)) {
        var decided =
            client.transactions().list().stream()
                .filter(each -> !each.locked().isEmpty())
                .map(TransactionStatus::isCommitted)
                .toList();
        System.out.println("prepared transactions that are decided: " + decided);
        return decided.contains(true) && decided.contains(false);
      } catch (QuorateException e) {
        Thread.sleep(100);
      }
    }
    return false;
  }
}
