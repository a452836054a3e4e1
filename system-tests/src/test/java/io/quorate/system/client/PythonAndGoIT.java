package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.grpc.Status;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.system.Built;
import io.quorate.system.Cluster;
import io.quorate.system.Cluster.Ran;
import io.quorate.system.Node;
import io.quorate.system.Page;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import io.quorate.system.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Builds the examples in Python and Go with the commands of the manual, and runs them under
/// faults.
@Tag(Suite.MANUAL)
class PythonAndGoIT {
  enum Language {
    PYTHON(".venv/bin/python shop.py"),
    GO("./shop");

    private final String program;

    Language(String program) {
      this.program = program;
    }
  }

  private static final Set<String> WRITES = Set.of("Put", "Txn", "Commit");

  @TempDir static Path directory;
  private static Cluster cluster;
  private static QuorateClient client;

  @BeforeAll
  static void followTheManual() throws Exception {
    for (var tool : List.of("python3", "go", "protoc")) {
      if (Tools.onPath(tool).isEmpty()) {
        throw Tools.missing(tool, "install it and put it on PATH");
      }
    }
    cluster = Cluster.of(3, "python-and-go", Suite.DEFAULT_TIMEOUT).startAll();
    client = cluster.connect();
    for (var line : Page.PYTHON_AND_GO.block("group create").lines().toList()) {
      cluster.command(line.substring("quorate ".length()).split(" ")).success();
    }
    assertThat(shell(Language.PYTHON, Page.PYTHON_AND_GO.block("shop.py")).success())
        .isEqualTo(
            """
            opened the shop
            wrote invoice 1 with the fencing token 3
            sold an apple: 1 sold, 2 left\
            """);
    assertThat(shell(Language.GO, Page.PYTHON_AND_GO.block("go build")).success())
        .contains("wrote invoice 2", "2 sold, 1 left");
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void emptyTheShop() {
    createAgain("orders");
    createAgain("stock");
    put("stock", "apples", "3");
  }

  private static void createAgain(String group) {
    client.groups().delete(group);
    client.groups().create(group, "raft");
  }

  private static Ran shell(Language language, String script) throws Exception {
    var commands = script.replace("127.0.0.1:2379", cluster.endpoints());
    var builder = new ProcessBuilder("sh", "-ec", commands);
    builder.directory(Files.createDirectories(directory.resolve(language.name())).toFile());
    builder.environment().put("from", Built.ROOT.toString());
    return Cluster.run(builder, Programs.INSTALL_TIME);
  }

  private static Ran run(Language language, CallProxy.Fault fault) throws Exception {
    return runWithFaultOfNode(language, _ -> fault);
  }

  private static Ran runWithFaultOfNode(Language language, IntFunction<CallProxy.Fault> faults)
      throws Exception {
    var proxies = new ArrayList<CallProxy>();
    try {
      for (int node = 1; node <= cluster.size(); node++) {
        proxies.add(new CallProxy(cluster.endpoint(node), faults.apply(node)));
      }
      var endpoints = proxies.stream().map(CallProxy::endpoint).toList();
      return shell(language, language.program + " " + String.join(",", endpoints));
    } finally {
      proxies.forEach(CallProxy::close);
    }
  }

  /// Returns a fault for the proxy that runs `change` just before the first call of a method.
  private static CallProxy.Fault before(String method, Runnable change) {
    var isChanged = new AtomicBoolean();
    return (name, send) -> {
      if (name.equals(method) && !isChanged.getAndSet(true)) {
        change.run();
      }
      return send.call();
    };
  }

  private static RuntimeException lost() {
    return Status.UNAVAILABLE.withDescription("lost").asRuntimeException();
  }

  private static void put(String group, String key, String value) {
    try (var node = Node.at(cluster.endpoint(1), group)) {
      node.put(key, value);
    }
  }

  /// The keys of both groups, each with its value and the number of its writes.
  private static List<String> keys() {
    var keys = new ArrayList<String>();
    for (var group : List.of("orders", "stock")) {
      for (var each :
          client.inGroup(group).get(Query.of(KeyRange.prefix(ByteSequence.of("")))).keyValues()) {
        keys.add("%s=%s/%s".formatted(each.key(), each.value(), each.version()));
      }
    }
    return keys;
  }

  private static void assertEachWriteTookEffectOnce() {
    assertThat(keys()).containsExactly("invoice=1/1", "shop=open/1", "sold=1/1", "apples=2/2");
  }

  private static void assertFailed(Ran ran, String message) {
    assertThat(ran.exit()).isOne();
    assertThat(ran.err().lines().toList().getLast()).contains(message);
  }

  @ParameterizedTest
  @EnumSource
  void repeatsEachCallWhoseAnswerIsLost(Language language) throws Exception {
    var seen = ConcurrentHashMap.<String>newKeySet();
    var ran =
        run(
            language,
            (method, send) -> {
              var answer = send.call();
              if (seen.add(method)) {
                throw lost();
              }
              return answer;
            });

    assertThat(ran.success()).contains("1 sold, 2 left");
    assertThat(seen).containsAll(WRITES).doesNotContain("Settle");
    assertEachWriteTookEffectOnce();
  }

  @ParameterizedTest
  @EnumSource
  void learnsFromSettleThatAWriteTookEffect(Language language) throws Exception {
    var isSettled = new AtomicBoolean();
    var ran =
        run(
            language,
            (method, send) -> {
              var answer = send.call();
              if (!isSettled.getAndSet(method.equals("Settle")) && WRITES.contains(method)) {
                throw lost();
              }
              return answer;
            });

    assertThat(ran.success()).contains("1 sold, 2 left");
    assertEachWriteTookEffectOnce();
  }

  /// The delayed attempts of a write reach the node just after the client has cancelled it, while
  /// the session and the lock still exist.
  @ParameterizedTest
  @CsvSource({"PYTHON,Put,shop", "PYTHON,Commit,sold", "GO,Txn,invoice", "GO,Commit,sold"})
  void cancelsAWriteBeforeItReportsAFailure(Language language, String write, String key)
      throws Exception {
    var delayed = new CopyOnWriteArrayList<Callable<Empty>>();
    var late = new CompletableFuture<Empty>();
    var ran =
        run(
            language,
            (method, send) -> {
              if (method.equals(write)) {
                delayed.add(send);
                throw lost();
              } else if (method.equals("LeaseRevoke") && !delayed.isEmpty() && !late.isDone()) {
                try {
                  late.complete(delayed.getFirst().call());
                } catch (RuntimeException e) {
                  late.completeExceptionally(e);
                }
              }
              return send.call();
            });

    assertFailed(ran, "the write had no effect");
    assertThat(late).isDone();
    assertThat(keys()).contains("apples=3/1").noneMatch(each -> each.startsWith(key));
  }

  @ParameterizedTest
  @EnumSource
  void reportsAnUnknownOutcomeAndSellsNoSecondApple(Language language) throws Exception {
    var ran =
        run(
            language,
            (method, send) -> {
              var answer = send.call();
              if (method.equals("Commit") || method.equals("Settle")) {
                throw lost();
              }
              return answer;
            });

    assertFailed(ran, "the outcome is unknown");
    assertEachWriteTookEffectOnce();
  }

  /// A paused node resumes with the first attempt of a write, after the second attempt has
  /// succeeded and another client has overwritten its value.
  @ParameterizedTest
  @EnumSource
  void pausedNodeDoesNotApplyAWriteAgain(Language language) throws Exception {
    var paused = new AtomicInteger();
    var firstAttempt = new CompletableFuture<Empty>();
    var isResumed = new AtomicBoolean();
    var ran =
        runWithFaultOfNode(
            language,
            node ->
                (method, send) -> {
                  if (method.equals("Put") && paused.compareAndSet(0, node)) {
                    cluster.signal(node, "STOP");
                    return firstAttempt.completeAsync(() -> answerOrNothing(send)).get();
                  }
                  var answer = send.call();
                  if (method.equals("Put") && node != paused.get() && !isResumed.getAndSet(true)) {
                    try (var other = Node.at(cluster.endpoint(node), "orders")) {
                      other.put("shop", "closed");
                    } finally {
                      cluster.signal(paused.get(), "CONT");
                    }
                    firstAttempt.get(PATIENCE_SECONDS, SECONDS);
                  }
                  return answer;
                });
    cluster.signal(paused.get(), "CONT");

    assertThat(ran.success()).contains("1 sold, 2 left");
    assertThat(keys()).containsExactly("invoice=1/1", "shop=closed/2", "sold=1/1", "apples=2/2");
  }

  private static Empty answerOrNothing(Callable<Empty> send) {
    try {
      return send.call();
    } catch (Exception e) {
      return Empty.getDefaultInstance();
    }
  }

  @ParameterizedTest
  @EnumSource
  void waitsForALockOfTheJavaClientAndRenewsItsLeases(Language language) throws Exception {
    var held = client.inGroup("orders").lock("invoices").acquire();
    var renewed = ConcurrentHashMap.<Long>newKeySet();
    var renewals = new AtomicInteger();
    var ran =
        run(
            language,
            (method, send) -> {
              var answer = send.call();
              if (method.equals("LeaseKeepAlive")) {
                var lease = LeaseKeepAliveResponse.parseFrom(answer.toByteString());
                if (lease.getTTL() > 0
                    && renewed.add(lease.getID())
                    && renewals.incrementAndGet() == 2) {
                  put("orders", "invoice", "41");
                  held.close();
                }
              }
              return answer;
            });

    assertThat(ran.success()).contains("wrote invoice 42");
  }

  @ParameterizedTest
  @EnumSource
  void holderThatHasLostItsLockWritesNothing(Language language) throws Exception {
    var locks = Delete.of(KeyRange.prefix(ByteSequence.of("quorate/lock/invoices/")));

    var ran = run(language, before("Txn", () -> client.inGroup("orders").delete(locks)));

    assertFailed(ran, "the lock was lost");
    assertThat(keys()).containsExactly("shop=open/1", "apples=3/1");
  }

  @ParameterizedTest
  @EnumSource
  void transactionReadsAgainAfterAConflict(Language language) throws Exception {
    var ran = run(language, before("Commit", () -> put("stock", "apples", "10")));

    assertThat(ran.success()).contains("1 sold, 9 left");
    assertThat(keys()).contains("sold=1/1", "apples=9/3");
  }

  /// In the group that was created again, the key has the same revision as before, so only the
  /// group's number tells the two keys apart.
  @ParameterizedTest
  @EnumSource
  void transactionNoticesAGroupThatWasCreatedAgain(Language language) throws Exception {
    Runnable replace =
        () -> {
          createAgain("stock");
          put("stock", "apples", "10");
        };

    assertThat(run(language, before("Commit", replace)).success()).contains("1 sold, 9 left");
  }

  @Test
  void pythonNeedsNoClient() throws Exception {
    var script =
        """
        . .venv/bin/activate
        mkdir alone && sed 's/aetcd.rpc.//' shop.py >alone/shop.py && cd alone
        proto=$from/api/src/main/proto
        python -m grpc_tools.protoc -I "$proto" --python_out=. --grpc_python_out=. \
          "$proto"/quorate/v1/*.proto "$proto"/*.proto
        python shop.py 127.0.0.1:2379
        """;

    shell(Language.PYTHON, script).success();

    assertEachWriteTookEffectOnce();
  }

  /// Each client is imported before Quorate's modules, and after them.
  @ParameterizedTest
  @CsvSource({
    "aetcd==1.0.0, aetcd.rpc.rpc_pb2, upb",
    "etcd-sdk-python==0.0.7, pyetcd.etcdrpc.rpc_pb2, upb",
    "etcd3aio==0.3.0, etcd3aio.proto.etcd.api.etcdserverpb.rpc_pb2, upb",
    "etcd3==0.12.0, etcd3.etcdrpc.rpc_pb2, python"
  })
  void modulesImportBesideAClient(String requirement, String module, String protobuf)
      throws Exception {
    var script =
        """
        . .venv/bin/activate
        pip install --quiet %1$s
        mkdir %2$s.d && cp -r quorate %2$s.d
        sed 's/aetcd.rpc.rpc_pb2/%2$s/' rpc_pb2.py >%2$s.d/rpc_pb2.py
        sed 's/aetcd.rpc.rpc_pb2/%2$s/' shop.py >%2$s.d/shop.py
        cd %2$s.d
        export PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION=%3$s
        ours=$(ls quorate/v1/*_grpc.py | sed 's/.py$//' | tr / . | paste -sd ,)
        python -c "import %2$s, $ours"
        python -c "import $ours, %2$s"
        python shop.py 127.0.0.1:2379
        """
            .formatted(requirement, module, protobuf);

    shell(Language.PYTHON, script).success();

    assertEachWriteTookEffectOnce();
  }
}
