package io.quorate.system.faults;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.test.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseGrpc;
import io.quorate.api.LeaseKeepAliveRequest;
import io.quorate.api.LeaseKeepAliveResponse;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Work that needs more memory at once than a node with the chart's 2 GiB lets its clients hold. No
/// call fails, and etcd passes the same test. No client here repeats a call.
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"quorate", "etcd"})
class HonestLoadIT {
  private static final int MEGABYTE = 1_000_000;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[MEGABYTE]);
  private static final Duration DEADLINE = PATIENCE.multipliedBy(5);

  private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
  private final String endpoint;
  private final Cluster cluster;

  HonestLoadIT(String product) throws IOException {
    if (product.equals("etcd")) {
      // A longer election timeout also gives etcd's writes more time on a busy host.
      var etcd = new Etcd("honest-load-etcd", "--election-timeout=20000");
      opened.push(etcd);
      cluster = null;
      endpoint = etcd.endpoint();
    } else {
      cluster = Cluster.of(1, "honest-load", "--election-timeout=20000");
      opened.push(cluster);
      var program = new ArrayList<>(List.of("env", "QUORATE_JAVA_OPTS=-XX:MaxRAM=2048m"));
      program.addAll(Cluster.quorate("server"));
      cluster.useProgram(1, program);
      endpoint = cluster.startAll().endpoint(1);
    }
  }

  @AfterEach
  void nodeHasStayedWithinItsContainer() throws Exception {
    try {
      if (cluster != null) {
        var status = Files.readString(Path.of("/proc/" + cluster.pid(1), "status"));
        long peakKibibytes = Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s*(\\d+).*", "$1"));
        assertThat(peakKibibytes >> 10).isLessThan(2_048);
        assertThat(cluster.log(1)).doesNotContain("closed a connection", "calls are refused");
      }
    } finally {
      while (!opened.isEmpty()) {
        opened.pop().close();
      }
    }
  }

  private ManagedChannel connect(String at) {
    var channel =
        NettyChannelBuilder.forTarget(at)
            .usePlaintext()
            .disableRetry()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    opened.push(channel::shutdownNow);
    return channel;
  }

  private String slowly(long bytesPerSecond) throws IOException {
    var link = new SlowLink(endpoint, bytesPerSecond);
    opened.push(link);
    return link.endpoint();
  }

  private static KVGrpc.KVFutureStub keys(ManagedChannel channel) {
    return KVGrpc.newFutureStub(channel).withDeadlineAfter(DEADLINE);
  }

  private static Future<?> put(ManagedChannel channel, String key, ByteString value) {
    return keys(channel)
        .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(value).build());
  }

  private static RangeRequest.Builder allData() {
    return RangeRequest.newBuilder()
        .setKey(copyFromUtf8("data/"))
        .setRangeEnd(copyFromUtf8("data0"));
  }

  /// Returns the number of listed keys, so that the test does not keep the values.
  private static Future<Integer> list(ManagedChannel channel) {
    return Futures.transform(
        keys(channel).range(allData().build()), RangeResponse::getKvsCount, Runnable::run);
  }

  private static <T> List<T> results(Stream<? extends Future<? extends T>> calls) throws Exception {
    var results = new ArrayList<T>();
    for (var call : calls.toList()) {
      results.add(call.get());
    }
    return results;
  }

  private long count() throws Exception {
    return keys(connect(endpoint)).range(allData().setCountOnly(true).build()).get().getCount();
  }

  /// Collects what a stream receives.
  private static final class Received<T> implements StreamObserver<T> {
    final Queue<T> responses = new ConcurrentLinkedQueue<>();
    volatile Throwable failure;

    @Override
    public void onNext(T response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable why) {
      failure = why;
    }

    @Override
    public void onCompleted() {}

    void awaitUntil(Predicate<Queue<T>> condition) {
      await().atMost(DEADLINE).until(() -> failure != null || condition.test(responses));
      assertThat(failure).isNull();
    }
  }

  @Test
  void loaderPutsManyLargeValuesAtOnceAndKeepsItsLease() throws Exception {
    var channel = connect(endpoint);
    long lease =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
            .getID();

    var puts = IntStream.range(0, 300).mapToObj(i -> put(channel, "data/" + i, LARGE)).toList();
    var renewals = new Received<LeaseKeepAliveResponse>();
    LeaseGrpc.newStub(channel)
        .leaseKeepAlive(renewals)
        .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    renewals.awaitUntil(responses -> !responses.isEmpty());

    assertThat(puts).as("the renewal has overtaken puts").anyMatch(put -> !put.isDone());
    results(puts.stream());
    assertThat(count()).isEqualTo(300);
  }

  @Test
  void manyClientsPutALargeValueEach() throws Exception {
    var channels = Stream.generate(() -> connect(endpoint)).limit(150).toList();
    results(channels.stream().map(channel -> put(channel, "small", ByteString.EMPTY)));

    results(IntStream.range(0, 150).mapToObj(i -> put(channels.get(i), "data/" + i, LARGE)));

    assertThat(count()).isEqualTo(150);
  }

  @Test
  void loaderPutsManyLargeValuesAsJson() throws Exception {
    var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    opened.push(http::shutdownNow);
    var base64 = Base64.getEncoder();
    var value = base64.encode(LARGE.toByteArray());
    IntFunction<HttpRequest> put =
        i ->
            HttpRequest.newBuilder(URI.create("http://" + endpoint + "/v3/kv/put"))
                .POST(
                    HttpRequest.BodyPublishers.concat(
                        HttpRequest.BodyPublishers.ofString(
                            "{\"key\":\"%s\",\"value\":\""
                                .formatted(base64.encodeToString(("data/" + i).getBytes(UTF_8)))),
                        HttpRequest.BodyPublishers.ofByteArray(value),
                        HttpRequest.BodyPublishers.ofString("\"}")))
                .build();

    List<HttpResponse<String>> responses =
        results(
            IntStream.range(0, 120)
                .mapToObj(i -> http.sendAsync(put.apply(i), HttpResponse.BodyHandlers.ofString())));

    assertThat(responses).allMatch(response -> response.statusCode() == 200);
    assertThat(count()).isEqualTo(120);
  }

  /// After a restart, each client lists all data, and then watches them.
  @Test
  void restartedClientsListAndWatch() throws Exception {
    var writer = connect(endpoint);
    results(IntStream.range(0, 24).mapToObj(i -> put(writer, "data/" + i, LARGE)));
    var link = slowly(5 * MEGABYTE);

    var lists = Stream.generate(() -> list(connect(link))).limit(16).toList();
    var watches = new Received<WatchResponse>();
    var stream = WatchGrpc.newStub(connect(endpoint)).watch(watches);
    var create = WatchCreateRequest.newBuilder().setKey(copyFromUtf8("watched"));
    for (int i = 0; i < 10_000; i++) {
      stream.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
    watches.awaitUntil(responses -> responses.size() == 10_000);
    assertThat(watches.responses).noneMatch(WatchResponse::getCanceled);
    watches.responses.clear();
    put(writer, "watched", ByteString.EMPTY).get();

    watches.awaitUntil(responses -> responses.size() == 10_000);
    assertThat(watches.responses).allMatch(response -> response.getEventsCount() == 1);
    assertThat(results(lists.stream())).hasSize(16).containsOnly(24);
  }

  /// The first requests take longer to arrive than a node tolerates a queue without progress.
  @Test
  void loaderOnASlowLinkIsWaitedFor() throws Exception {
    var channel = connect(slowly(4 * MEGABYTE));

    results(IntStream.range(0, 100).mapToObj(i -> put(channel, "data/" + i, LARGE)));

    assertThat(count()).isEqualTo(100);
  }
}
