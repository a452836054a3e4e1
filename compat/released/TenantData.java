import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.quorate.OpenSessionRequest;
import io.quorate.api.quorate.SessionsGrpc;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupOptions;
import io.quorate.client.KeyRange;
import io.quorate.client.Permission;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// The steps of `write` that record a tenant with its users, tokens, rate limits and a session, and
/// the transactions that a restore has suspended. `RecordedTenant` knows the keys.
public final class TenantData {
  private static final Duration LEASE = Duration.ofDays(100);
  private static final int WRITERS = 32;

  private TenantData() {}

  /// @param arguments the step, and the address of a node. `user` and `token` also take the name of
  ///   a user, and `crash` and `suspended` the processes to kill
  public static void main(String[] arguments) throws Exception {
    var endpoint = arguments[1];
    var rest = List.of(arguments).subList(2, arguments.length);
    boolean isDone = true;
    switch (arguments[0]) {
      case "groups" -> createGroups(connect(endpoint, "root"));
      case "user" -> addUser(connect(endpoint, "ann"), rest.getFirst());
      case "token" -> System.out.println(logIn(endpoint, rest.getFirst()));
      case "session" -> writeInSession(endpoint);
      case "crash" -> crash(connect(endpoint, "root"), rest);
      case "suspended" -> isDone = killOnceSuspended(connect(endpoint, "root"), rest);
      default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
    }
    System.out.flush();
    Runtime.getRuntime().halt(isDone ? 0 : 1);
  }

  private static QuorateClient connect(String endpoint, String user) {
    return QuorateClient.builder()
        .endpoints(endpoint)
        .user(user, user + "'s secret")
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  private static void createGroups(QuorateClient root) {
    var auth = root.auth();
    auth.addUser("root", "root's secret");
    auth.grantRole("root", "root");
    auth.enable();
    auth.addUser("ann", "ann's secret");
    var single = GroupOptions.NONE.replicas(1);
    var limited = single.maxCalls(5_000).maxWriteBytes(10 << 20);
    root.groups().create("shop", "raft", limited.owner("ann").zones("zone-1"));
    root.groups().create("stock", "zab", single.zones("zone-3"));
  }

  /// Adds a user of the tenant, who may use the keys below its name.
  private static void addUser(QuorateClient owner, String name) {
    var auth = owner.auth();
    auth.addRole(name);
    auth.grantPermission(
        name, Permission.Access.READWRITE, KeyRange.prefix(ByteSequence.of(name + "/")));
    auth.addUser(name, name + "@shop's secret");
    auth.grantRole(name, name);
  }

  private static String logIn(String endpoint, String user) {
    var channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
    var login = AuthenticateRequest.newBuilder().setName(user).setPassword(user + "'s secret");
    return AuthGrpc.newBlockingStub(channel).authenticate(login.build()).getToken();
  }

  /// Opens a session with a lease of its own, and stores the session's id as its first write.
  private static void writeInSession(String endpoint) {
    var channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), logIn(endpoint, "app@shop"));
    var attach = MetadataUtils.newAttachHeadersInterceptor(headers);
    var session =
        SessionsGrpc.newBlockingStub(channel)
            .withInterceptors(attach)
            .open(OpenSessionRequest.newBuilder().setTtl(LEASE.toSeconds()).build())
            .getSession();
    headers.put(
        Metadata.Key.of("quorate-session", Metadata.ASCII_STRING_MARSHALLER), session + "/1");
    KVGrpc.newBlockingStub(channel)
        .withInterceptors(attach)
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/session"))
                .setValue(ByteString.copyFromUtf8(session))
                .build());
  }

  /// Kills the node of `stock` while transactions write the same keys to it and to `shop`, which
  /// coordinates them.
  private static void crash(QuorateClient root, List<String> pids) throws InterruptedException {
    var commits = new CountDownLatch(4 * WRITERS);
    for (int writer = 0; writer < WRITERS; writer++) {
      var key = "everywhere/" + writer;
      Runnable write =
          () -> {
            for (int round = 0; ; round++) {
              var transaction = root.begin();
              transaction.in("shop").put(key, "round " + round);
              transaction.in("stock").put(key, "round " + round);
              transaction.commit();
              commits.countDown();
            }
          };
      new Thread(write).start();
    }
    commits.await();
    kill(pids);
  }

  /// Kills the processes once a restore has suspended the transactions of `shop`. The restore stays
  /// in that step only while `shop` has decided a transaction that is still prepared in `stock`.
  ///
  /// @param pids the last one is the command that restores
  /// @return false if that command has ended before transactions were suspended for half a second
  private static boolean killOnceSuspended(QuorateClient root, List<String> pids)
      throws InterruptedException {
    int refusals = 0;
    var command = ProcessHandle.of(Long.parseLong(pids.getLast()));
    while (refusals < 6 && command.filter(ProcessHandle::isAlive).isPresent()) {
      refusals = isRefused(root) ? refusals + 1 : 0;
      Thread.sleep(100);
    }
    kill(pids);
    return refusals == 6;
  }

  private static boolean isRefused(QuorateClient root) {
    var transaction = root.begin();
    transaction.put("probe", "");
    transaction.in("shop").put("probe", "");
    return !transaction.commit();
  }

  private static void kill(List<String> pids) {
    pids.forEach(
        pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
  }
}
