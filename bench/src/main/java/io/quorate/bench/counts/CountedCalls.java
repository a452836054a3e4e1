package io.quorate.bench.counts;

import com.google.protobuf.ByteString;
import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.bench.load.JsonText;
import io.quorate.bench.load.WatchedKey;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.StoreClient;
import io.quorate.bench.systems.TreeNodes;
import java.nio.file.Path;
import java.util.List;

/// Makes each of the main kinds of calls at the leader of a three-node cluster, one call at a time,
/// and counts the work that the nodes do for it.
final class CountedCalls {
  private static final Path DATA = Path.of("target/bench/counts");
  private static final int VALUE_BYTES = 3_000;
  private static final int KEYS = 100;
  private static final int CALLS = 400;

  /// The number of calls for lists and for puts to a watched key. It is lower because these calls
  /// are much larger.
  private static final int LARGE_CALLS = 30;

  private interface Call {
    void make(int number) throws Exception;
  }

  private final List<String> program;
  private final JsonText values = new JsonText(VALUE_BYTES);
  private final Counts counts = new Counts();

  private CountedCalls(List<String> program) {
    this.program = program;
  }

  /// Counts the work per call for one build of Quorate.
  ///
  /// @param launcher the path of `quorate`
  static Counts of(Path launcher) throws Exception {
    // The nodes run without the optimizing JIT compiler, because it eliminates allocations, and the
    // moment at which it does so differs between runs.
    var calls =
        new CountedCalls(
            List.of(
                "env",
                "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                launcher.toAbsolutePath().toString(),
                "server"));
    calls.countEtcdCalls();
    calls.countTreeCalls();
    return calls.counts;
  }

  private void countEtcdCalls() throws Exception {
    try (var nodes = new Contender(Product.QUORATE, program, DATA)) {
      nodes.awaitSync();
      try (var meter = new Meter(nodes.pids(), nodes.addresses())) {
        var channel = nodes.channel(nodes.awaitLeader());
        var kv = KVGrpc.newBlockingStub(channel);
        var all =
            RangeRequest.newBuilder().setKey(text("/keys/")).setRangeEnd(text("/keys0")).build();
        count(meter, "put", CALLS, 1, number -> kv.put(put(number)));
        count(meter, "transaction", CALLS, 1, number -> kv.txn(update(number)));
        count(
            meter,
            "get",
            CALLS,
            1,
            number -> kv.range(RangeRequest.newBuilder().setKey(key(number)).build()));
        count(meter, "list of " + KEYS, LARGE_CALLS, 1, _ -> kv.range(all));
        try (var watched = new WatchedKey(channel, VALUE_BYTES)) {
          count(meter, "watch event", LARGE_CALLS, WatchedKey.WATCHERS, _ -> watched.put());
        }
      }
    }
  }

  private void countTreeCalls() throws Exception {
    try (var nodes = new TreeNodes(program, DATA, Contender.NODES);
        var meter = new Meter(nodes.pids(), nodes.clientAddresses());
        var client =
            StoreClient.connect(Product.ZOOKEEPER, nodes.addresses().get(nodes.awaitLeader()))) {
      count(
          meter,
          "znode create",
          CALLS,
          1,
          number -> client.create("/n" + number, values.next().toByteArray()).join());
    }
  }

  /// Counts the work of one kind of call. Half as many calls are made first without counting, so
  /// that classes are loaded and buffers exist.
  ///
  /// @param units the number of items in one call; the work is reported per item
  private void count(Meter meter, String name, int calls, int units, Call call) throws Exception {
    System.err.println("  " + name);
    make(call, 0, calls / 2);
    counts.put(name, meter.perCall(calls * units, () -> make(call, calls, 2 * calls)));
  }

  private static void make(Call call, int from, int to) throws Exception {
    for (int number = from; number < to; number++) {
      call.make(number);
    }
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString key(int number) {
    return text("/keys/" + number % KEYS);
  }

  private PutRequest put(int number) {
    return PutRequest.newBuilder().setKey(key(number)).setValue(values.next()).build();
  }

  /// Writes a key if it exists.
  private TxnRequest update(int number) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key(number))
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.GREATER)
                .setModRevision(0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(number)))
        .build();
  }
}
