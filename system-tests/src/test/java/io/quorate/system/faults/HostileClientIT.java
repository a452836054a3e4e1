package io.quorate.system.faults;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.quorate.CallRequest;
import io.quorate.api.quorate.CallsGrpc;
import io.quorate.api.quorate.ReadLogRequest;
import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.client.QuorateClient;
import io.quorate.server.gateway.Routes;
import io.quorate.server.net.FreePorts;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.store.zookeeper.wire.ConnectRequest;
import io.quorate.store.zookeeper.wire.OpCode;
import io.quorate.system.Cluster;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clients stop sending halfway, never read, leave streams open and cancel, in each call of each
/// protocol. The node then holds no memory that its accounts do not show, and serves a neighbour.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostileClientIT {
  private static final int MIB = 1 << 20;

  /// How much memory a node may hold beyond its accounts. Netty takes direct memory in chunks of 4
  /// MiB, and the node loads classes and fills caches.
  private static final long SLACK_BYTES = 12 * MIB;

  private static final RangeRequest LARGE =
      RangeRequest.newBuilder().setKey(copyFromUtf8("large")).build();

  /// By method, the request that makes the node hold the most memory.
  private static final Map<String, MessageLite> SAMPLES =
      Map.of(
          "etcdserverpb.KV/Range", LARGE,
          "etcdserverpb.KV/RangeStream", LARGE,
          "quorate.v1.EtcdMove/Range", LARGE,
          "etcdserverpb.KV/Txn",
              TxnRequest.newBuilder()
                  .addSuccess(RequestOp.newBuilder().setRequestRange(LARGE))
                  .build(),
          "etcdserverpb.Watch/Watch",
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder().setKey(LARGE.getKey()).setStartRevision(1))
                  .build(),
          "etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(1).build(),
          "etcdserverpb.Maintenance/Snapshot", Empty.getDefaultInstance(),
          "quorate.v1.Backups/ReadLog",
              ReadLogRequest.newBuilder().setGroup(1).setAfter(1).setMaxBytes(MIB).build(),
          "quorate.v1.Calls/Multiplex", CallRequest.newBuilder().setId(1).setRange(LARGE).build(),
          "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
              ServerReflectionRequest.newBuilder()
                  .setFileContainingSymbol("quorate.v1.Groups")
                  .build());

  /// The methods that are tested with the empty request, because no request to them gets a large
  /// answer in this cluster.
  private static final Set<String> WITH_EMPTY_SAMPLE =
      Set.of(
          """
          KV/Put KV/DeleteRange KV/Compact Lease/LeaseGrant Lease/LeaseRevoke Lease/LeaseTimeToLive
          Lease/LeaseLeases Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate
          Cluster/MemberList Cluster/MemberPromote Maintenance/Alarm Maintenance/Status
          Maintenance/Defragment Maintenance/Hash Maintenance/HashKV Maintenance/MoveLeader
          Maintenance/Downgrade Auth/AuthEnable Auth/AuthDisable Auth/AuthStatus Auth/Authenticate
          Auth/UserAdd Auth/UserGet Auth/UserList Auth/UserDelete Auth/UserChangePassword
          Auth/UserGrantRole Auth/UserRevokeRole Auth/RoleAdd Auth/RoleGet Auth/RoleList
          Auth/RoleDelete Auth/RoleGrantPermission Auth/RoleRevokePermission Lock/Lock Lock/Unlock
          Election/Campaign Election/Proclaim Election/Leader Election/Observe Election/Resign
          Inspect/Status Inspect/Prefixes EtcdMove/State EtcdMove/ChangePhase EtcdMove/Feed
          EtcdMove/Takeovers Groups/Create Groups/Configure Groups/Delete Groups/BeginRestore
          Groups/ContinueRestore Groups/FinishRestore Groups/CancelRestore Groups/Recover Groups/List
          Groups/Switch Groups/MoveLeader Groups/Overview Groups/Activity Sessions/Open
          Groups/Health Sessions/Settle Sessions/Acknowledge Members/Replace Members/Changes Members/Drain
          Members/Retire Dev/List Dev/Stop Dev/Start Backups/Save Transactions/Commit
          Transactions/Reserve Transactions/List Transactions/Resolve Queues/Enter Queues/Await
          EtcdMove/Tenant Groups/Top Users/LogOut Users/Permissions Health/Check Health/Watch
          Transactions/ReadVersion Sessions/OpenAdmin Sessions/SettleAdmin
          """
              .strip()
              .split("\\s+"));

  private final int treePort = FreePorts.next();
  private final int metricsPort = FreePorts.next();
  private final Cluster cluster =
      Cluster.of(
          1,
          "hostile",
          "--listen-zookeeper-urls=tcp://127.0.0.1:%s/tree".formatted(treePort),
          "--listen-metrics-urls=http://127.0.0.1:" + metricsPort);
  private final QuorateClient neighbour =
      QuorateClient.connect(cluster.endpoint(1)).inGroup("other");
  private final List<RawCalls> connections = new ArrayList<>();

  HostileClientIT() throws Exception {}

  @BeforeAll
  @SuppressWarnings("try") // closing ZooKeeper's client may be interrupted
  void start() throws Exception {
    var program = new ArrayList<>(List.of("env", "QUORATE_JAVA_OPTS=-Xmx256m"));
    program.addAll(Cluster.quorate("server"));
    cluster.useProgram(1, program);
    cluster.startAll().command("group", "create", "tree").success();
    neighbour.groups().create("other", "");
    neighbour.put("large", "x".repeat(MIB));
    neighbour.inGroup("default").put("large", "x".repeat(MIB));
    neighbour.inGroup("default").leases().grant(3_600, 1);

    try (var tree = new ZooKeeper("127.0.0.1:" + treePort, 30_000, _ -> {})) {
      tree.create("/large", new byte[MIB / 2], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
  }

  @AfterAll
  void stop() {
    neighbour.close();
    cluster.close();
  }

  private static Stream<MethodDescriptor<?, ?>> methods() {
    var others =
        Stream.of(
            CallsGrpc.getServiceDescriptor(),
            HealthGrpc.getServiceDescriptor(),
            ServerReflectionGrpc.getServiceDescriptor());
    return Stream.concat(EtcdServices.SERVICES.stream(), others)
        .flatMap(service -> service.getMethods().stream());
  }

  static Stream<MethodDescriptor<?, ?>> methodsWithSample() {
    return methods().filter(method -> SAMPLES.containsKey(method.getFullMethodName()));
  }

  /// @param port the connections go there
  /// @param client uses each connection
  private void check(int port, int count, Consumer<RawCalls> client) throws Exception {
    var before = measure();

    for (int i = 0; i < count; i++) {
      connections.add(new RawCalls(port));
      client.accept(connections.getLast());
    }
    neighbour.put("small", "served");
    assertThat(neighbour.get("large")).isPresent();

    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          var during = measure();
          assertThat(during.real() - before.real())
              .as("%s, and before %s", during, before)
              .isLessThan((during.counted - before.counted) * 5 / 4 + SLACK_BYTES);
        });
    for (var connection : connections) {
      connection.close();
    }
    connections.clear();
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(measure().counted).isLessThan(MIB / 8));
  }

  private record Memory(long heap, long direct, long counted) {
    long real() {
      return heap + direct;
    }
  }

  private Memory measure() throws Exception {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Cluster.run(List.of(jcmd, Long.toString(cluster.pid(1)), "GC.run")).success();
    // The scrape comes from another address, because the account of the hostile one may be full.
    var url = cluster.endpoint(1) + "/metrics";
    var metrics = Cluster.run(List.of("curl", "-fsS", "--interface", "127.0.0.2", url)).success();
    return new Memory(
        gauge(metrics, "jvm_heap_used_bytes"),
        gauge(metrics, "quorate_netty_direct_bytes"),
        gauge(metrics, "quorate_client_memory_bytes"));
  }

  static long gauge(String metrics, String name) {
    var line =
        metrics.lines().filter(each -> each.startsWith(name + " ")).findFirst().orElseThrow();
    return (long) Double.parseDouble(line.substring(name.length()));
  }

  private void checkGrpc(int count, Consumer<RawCalls> client) throws Exception {
    check(cluster.clientPort(1), count, connection -> client.accept(connection.speakGrpc()));
  }

  private static void callWithoutReading(RawCalls connection, MethodDescriptor<?, ?> method) {
    var request =
        SAMPLES.getOrDefault(method.getFullMethodName(), Empty.getDefaultInstance()).toByteArray();
    connection.open(method.getFullMethodName()).send(request, request.length);

    if (method.getType().clientSendsOneMessage()) {
      connection.halfClose();
    }
  }

  @Test
  void eachMethodHasASample() {
    assertThat(methods().map(MethodDescriptor::getFullMethodName))
        .filteredOn(name ->
            !SAMPLES.containsKey(name)
                && !WITH_EMPTY_SAMPLE.contains(name.substring(name.lastIndexOf('.') + 1)))
        .isEmpty();
  }

  @Test
  void callsWithoutARequest() throws Exception {
    checkGrpc(
        1,
        connection -> {
          for (int i = 0; i < 200; i++) {
            methods().forEach(method -> connection.open(method.getFullMethodName()));
          }
        });
  }

  @Test
  void requestsThatStopHalfway() throws Exception {
    checkGrpc(
        4,
        connection ->
            methods()
                .forEach(method ->
                    connection.open(method.getFullMethodName()).send(new byte[100_000], 200_000)));
  }

  @Test
  void requestsThatNoStreamAsksFor() throws Exception {
    checkGrpc(
        40,
        connection -> {
          // The first request is large, so that the node widens the window of the stream.
          var request =
              LARGE.toBuilder().setRangeEnd(copyFromUtf8("m".repeat(20_000))).build().toByteArray();
          connection
              .open("etcdserverpb.KV/RangeStream")
              .send(request, request.length)
              .send(new byte[900_000], 900_000);
        });
  }

  @Test
  void smallResponsesThatAreNotRead() throws Exception {
    checkGrpc(
        20,
        connection ->
            methods()
                .filter(method -> !SAMPLES.containsKey(method.getFullMethodName()))
                .forEach(method -> callWithoutReading(connection, method)));
  }

  @ParameterizedTest
  @MethodSource("methodsWithSample")
  void responsesThatAreNotRead(MethodDescriptor<?, ?> method) throws Exception {
    checkGrpc(
        2,
        connection -> {
          for (int i = 0; i < 400; i++) {
            callWithoutReading(connection, method);
          }
        });
  }

  @Test
  void cancelledCalls() throws Exception {
    checkGrpc(
        20,
        connection ->
            methods()
                .forEach(method -> {
                  callWithoutReading(connection, method);
                  connection.cancel();
                }));
  }

  @Test
  void jsonRequestsThatStopHalfway() throws Exception {
    var paths =
        EtcdServices.SERVICES.stream()
            .flatMap(service -> service.getMethods().stream())
            .flatMap(method -> Routes.of(method.getFullMethodName()).stream().limit(1))
            .toList();
    var next = paths.iterator();
    check(
        cluster.clientPort(1),
        paths.size(),
        connection ->
            connection.write(post(next.next(), 900_000) + "{\"key\":\"" + "A".repeat(500_000)));
  }

  @Test
  void jsonResponsesThatAreNotRead() throws Exception {
    var range = "{\"key\":\"bGFyZ2U=\"}";
    var watch = "{\"create_request\":{\"key\":\"bGFyZ2U=\",\"start_revision\":1}}";
    check(
        cluster.clientPort(1),
        60,
        connection -> connection.write(post("/v3/kv/range", range.length()) + range));
    check(
        cluster.clientPort(1),
        60,
        connection -> connection.write(post("/v3/watch", watch.length()) + watch));
  }

  /// The socket's buffer absorbs the first responses, so each connection asks for many.
  @Test
  void pagesThatAreNotRead() throws Exception {
    for (int i = 0; i < 150; i++) {
      neighbour.groups().create("listed" + i, "");
    }
    var get = "GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
    check(metricsPort, 150, connection -> connection.write(get.repeat(30)));
  }

  private static String post(String path, int length) {
    return "POST %s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %s\r\n\r\n"
        .formatted(path, length);
  }

  private static RawCalls withSession(RawCalls connection) {
    var frame = new WireWriter();
    new ConnectRequest(0, 4_000, 0, Bytes.of(new byte[16]), false).write(frame);
    return connection.write(frame.toBytes().toArray());
  }

  /// Each operation that takes a path and a flag gets a valid request, and the others a broken one.
  private static byte[] request(int opCode) {
    return ByteBuffer.allocate(23)
        .putInt(19)
        .putInt(1)
        .putInt(opCode)
        .putInt(6)
        .put("/large".getBytes(US_ASCII))
        .put((byte) 1)
        .array();
  }

  @Test
  void zooKeeperRequestsThatStopHalfway() throws Exception {
    check(
        treePort,
        80,
        connection ->
            withSession(connection).write(ByteBuffer.allocate(500_000).putInt(900_000).array()));
  }

  @Test
  void zooKeeperRepliesThatAreNotRead() throws Exception {
    var opCodes =
        Stream.concat(
                Arrays.stream(OpCode.class.getFields()).map(HostileClientIT::valueOf),
                Stream.generate(() -> OpCode.GET_DATA).limit(60))
            .toList();
    var next = opCodes.iterator();
    check(
        treePort,
        opCodes.size(),
        connection -> {
          var request = request(next.next());
          withSession(connection);
          for (int i = 0; i < 200; i++) {
            connection.write(request);
          }
        });
  }

  private static int valueOf(Field constant) {
    try {
      return constant.getInt(null);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
