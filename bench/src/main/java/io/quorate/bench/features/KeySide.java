package io.quorate.bench.features;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DefragmentRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.MaintenanceGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.bench.features.Row.Kind;
import io.quorate.bench.load.Call;
import io.quorate.bench.load.Dataset;
import io.quorate.bench.load.Generator;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A cluster of Quorate or etcd, with the benchmark rows for etcd's API. All calls go to the
/// leader. Where Quorate is called with its Java client, etcd is called with jetcd.
final class KeySide implements Side {
  static final String PREFIX = "service.";
  private static final String GRPC = "gRPC";
  private static final int PUTS_PER_TRANSACTION = 100;
  private static final int PAGE = 500;
  private static final int RENEWALS = 2_000;
  private static final int REPLAYED = 2_000;

  private final Contender nodes;
  private final String address;
  private final ManagedChannel channel;
  private final Map<String, KeyCalls> faces = new LinkedHashMap<>();
  private final CommandRows command;

  /// The revision that historical reads use. It lies before the last pass of writes over the keys,
  /// or in the middle of the pass if there was only one.
  private long oldRevision;

  /// The revision from which a watch replays the writes of [#REPLAYED] keys.
  private long replayedRevision;

  /// Connects to the leader of a running cluster.
  ///
  /// @param client the system's command-line tool
  KeySide(Contender nodes, String client) throws IOException, InterruptedException {
    this.nodes = nodes;
    this.address = nodes.addresses().get(nodes.awaitLeader());
    this.channel = nodes.leaderChannel();
    faces.put(GRPC, new JetcdCalls(address));
    faces.put("JSON", new JsonCalls(address));
    faces.put(
        "Java client", system().isEtcd() ? new JetcdCalls(address) : new JavaClientCalls(address));
    var timeout = system().isEtcd() ? "--command-timeout=120s" : "--timeout=120";
    command =
        new CommandRows(List.of(client, "--endpoints=" + address, timeout), nodes.directory());
  }

  static String key(int number) {
    return PREFIX + "instances/" + (10_000_000 + number);
  }

  @Override
  public Product system() {
    return nodes.system;
  }

  @Override
  public void fill(Data data) throws InterruptedException {
    var all = ByteString.copyFromUtf8("\0");
    var delete = DeleteRangeRequest.newBuilder().setKey(all).setRangeEnd(all).build();
    KVGrpc.newBlockingStub(channel).deleteRange(delete);
    write(data, 0, 1);
    compact();
    for (int node = 0; node < Contender.NODES; node++) {
      MaintenanceGrpc.newBlockingStub(nodes.channel(node))
          .defragment(DefragmentRequest.getDefaultInstance());
    }
    write(data, 0, data.keys() / 2);
    oldRevision = revision();
    finishPass(data, data.keys() / 2);
  }

  @Override
  public void churn(Data data) throws InterruptedException {
    write(data, 0, data.keys());
    compact();
    oldRevision = revision();
    finishPass(data, 0);
  }

  private void finishPass(Data data, int from) throws InterruptedException {
    int replayedFrom = data.keys() - replayed(data);
    write(data, from, replayedFrom);
    replayedRevision = revision() + 1;
    write(data, replayedFrom, data.keys());
  }

  private static int replayed(Data data) {
    return Math.min(REPLAYED, data.keys() / 2);
  }

  private long revision() {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("none")).build();
    return KVGrpc.newBlockingStub(channel).range(request).getHeader().getRevision();
  }

  private void compact() {
    KVGrpc.newBlockingStub(channel)
        .compact(CompactionRequest.newBuilder().setRevision(revision()).setPhysical(true).build());
  }

  private void write(Data data, int from, int to) throws InterruptedException {
    new Generator(8)
        .call(
            channel,
            number -> from + number * PUTS_PER_TRANSACTION < to,
            number -> {
              var request = TxnRequest.newBuilder();
              int first = from + number * PUTS_PER_TRANSACTION;
              for (int place = first; place < Math.min(to, first + PUTS_PER_TRANSACTION); place++) {
                request
                    .addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFromUtf8(key(data.scattered(place))))
                    .setValue(ByteString.copyFromUtf8(data.randomValue()));
              }
              return new Call<>(KVGrpc.getTxnMethod(), request.build());
            });
  }

  @Override
  public List<Row> rows(Data data) {
    var rows = new ArrayList<Row>();
    var grpc = new FaceRows(GRPC, requireNonNull(faces.get(GRPC)), data);
    rows.add(grpc.list("the first list after the writes", Kind.FIRST_SCAN, all(), data.keys()));
    faces.forEach((face, calls) -> rows.addAll(new FaceRows(face, calls, data).scans()));
    faces.forEach((face, calls) -> rows.addAll(new FaceRows(face, calls, data).calls()));
    rows.add(new Row(GRPC, "2,000 renewals on a stream", Kind.CONSTANT, this::renew));
    rows.add(
        grpc.constant(
            "connect and get",
            () -> {
              try (var calls = new JetcdCalls(address)) {
                Dataset.expect("keys", 1, calls.read(single(0)).keys());
              }
            }));
    rows.addAll(command.of(data));
    return rows;
  }

  private static Query all() {
    return Query.of(KeyRange.prefix(PREFIX));
  }

  private static Query single(int number) {
    return Query.of(KeyRange.single(key(number)));
  }

  private static Query between(int first, int end) {
    return Query.of(KeyRange.between(ByteSequence.of(key(first)), ByteSequence.of(key(end))));
  }

  static void checkSnapshot(Data data, long bytes) {
    if (bytes < (long) data.keys() * data.valueBytes() / 2) {
      throw new IllegalStateException("a snapshot of %s has only %s bytes".formatted(data, bytes));
    }
  }

  /// Renews a lease through gRPC's own stub, because jetcd has no call for a series of renewals on
  /// one stream.
  private void renew() throws Exception {
    var leases = LeaseGrpc.newBlockingV2Stub(channel);
    long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
    var stream = leases.leaseKeepAlive();
    for (int i = 0; i < RENEWALS; i++) {
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    for (int i = 0; i < RENEWALS; i++) {
      Dataset.expect("the renewed TTL", 60, requireNonNull(stream.read()).getTTL());
    }
    stream.halfClose();
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  /// Builds the benchmark rows for one client interface, such as gRPC or JSON.
  private final class FaceRows {
    private final String face;
    private final KeyCalls calls;
    private final Data data;

    FaceRows(String face, KeyCalls calls, Data data) {
      this.face = face;
      this.calls = calls;
      this.data = data;
    }

    List<Row> scans() {
      int keys = data.keys();
      var byValue = all().limit(10).sorted(Query.Sort.VALUE, false);
      var newest = all().limit(10).sorted(Query.Sort.MOD_REVISION, true);
      int oldKeys = data.isChurned() ? keys : keys / 2;
      var tenth = between(0, keys / 10);
      return List.of(
          list("list all", Kind.SCAN, all(), keys),
          list("list only the keys", Kind.SCAN, all().part(Query.Part.KEYS), keys),
          list("list all at an old revision", Kind.SCAN, all().at(oldRevision), oldKeys),
          list("the first ten by value", Kind.SCAN, byValue, 10),
          list("the ten newest", Kind.SCAN, newest, 10),
          list("count", Kind.SCAN, all().part(Query.Part.COUNT), keys),
          scan("list all in pages", this::listInPages),
          scan("list a tenth and put", () -> check(tenth, keys / 10, calls.readAndPut(tenth, "t"))),
          scan("HashKV", calls::hash),
          scan("snapshot", () -> checkSnapshot(data, calls.snapshot())));
    }

    List<Row> calls() {
      var value = data.randomValue();
      return List.of(
          constant("put", () -> calls.put("put", value)),
          constant("get", () -> read(single(data.randomKey()), 1)),
          constant(
              "get and put in a transaction",
              () -> check(all(), 1, calls.readAndPut(single(data.randomKey()), "t"))),
          constant(
              "put and delete",
              () -> {
                calls.put("deleted", value);
                Dataset.expect("deleted keys", 1, calls.delete("deleted"));
              }),
          constant(
              "list 100 keys",
              () -> {
                int first = Math.min(data.randomKey(), data.keys() - 100);
                read(between(first, first + 100), 100);
              }),
          constant(
              "watch the last writes",
              () -> calls.replay(PREFIX, replayedRevision, replayed(data))),
          constant("grant and revoke a lease", calls::grantAndRevoke),
          constant("lock and unlock", () -> calls.lockAndUnlock("lock-" + face)),
          constant(
              "list the members",
              () -> Dataset.expect("members", Contender.NODES, calls.members())));
    }

    private void listInPages() throws Exception {
      for (int first = 0; first < data.keys(); first += PAGE) {
        read(between(first, data.keys()).limit(PAGE), Math.min(PAGE, data.keys() - first));
      }
    }

    Row list(String title, Kind kind, Query query, long keys) {
      return new Row(face, title, kind, () -> read(query, keys));
    }

    Row scan(String title, Row.Call call) {
      return new Row(face, title, Kind.SCAN, call);
    }

    Row constant(String title, Row.Call call) {
      return new Row(face, title, Kind.CONSTANT, call);
    }

    private void read(Query query, long keys) throws Exception {
      check(query, keys, calls.read(query));
    }

    private void check(Query query, long keys, KeyCalls.Read read) {
      Dataset.expect("keys", keys, read.keys());
      long bytes = query.part() == Query.Part.ALL ? keys * data.valueBytes() : 0;
      Dataset.expect("bytes of values", bytes, read.valueBytes());
    }
  }

  @Override
  public void close() {
    faces.values().forEach(KeyCalls::close);
    nodes.close();
  }
}
