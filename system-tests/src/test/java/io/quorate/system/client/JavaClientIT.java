package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.Comparison;
import io.quorate.client.Consistency;
import io.quorate.client.Delete;
import io.quorate.client.DeleteResult;
import io.quorate.client.Event;
import io.quorate.client.Found;
import io.quorate.client.KeyRange;
import io.quorate.client.Put;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Transaction;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import io.quorate.server.net.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Namespaces, asynchronous calls and retries of the Java client, with three of our nodes and with
/// an etcd server.
@ParameterizedClass
@EnumSource(Product.class)
class JavaClientIT {
  private static final KeyRange ALL = KeyRange.from(ByteSequence.of("\0"));

  private static Product.Running cluster;
  private static QuorateClient client;

  @Parameter Product product;

  @BeforeParameterizedClassInvocation
  static void start(Product product) throws Exception {
    cluster = product.start("java-client");
    client = QuorateClient.connect(cluster.addresses());
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    client.close();
    cluster.close();
  }

  private static QuorateClient in(String namespace) {
    return QuorateClient.builder()
        .endpoints(cluster.addresses())
        .namespace(namespace)
        .consistency(Consistency.linearizable())
        .build();
  }

  private record Recorder(BlockingQueue<Event> events) implements WatchListener {
    @Override
    public void onEvents(List<Event> seen) {
      events.addAll(seen);
    }

    @Override
    public void onEnd(QuorateException failure) {}
  }

  private static String key(Event event) {
    return event.keyValue().key().toString();
  }

  @Test
  void programsInTwoNamespacesDoNotMeet() throws Exception {
    client.put("shop-b/x", "outside");
    try (var one = in("shop-a/");
        var two = in("shop-b/")) {
      assertThatThrownBy(() -> one.put("", "1")).hasMessageContaining("key is not provided");
      var events = new LinkedBlockingQueue<Event>();
      var watcher = one.watch(Watch.of(ALL).from(1).previous(true), new Recorder(events));
      try (watcher) {
        one.put("x", "1");
        assertThat(client.get("shop-a/x").orElseThrow().value()).hasToString("1");
        assertThat(two.get("x").orElseThrow().value()).hasToString("outside");
        assertThat(one.get(Query.of(ALL)).keyValues()).hasSize(1);

        var x = ByteSequence.of("x");
        var isFirst =
            new Comparison.OfNumber(x, Comparison.Field.VERSION, Comparison.Relation.EQUAL, 1);
        var results =
            one.transact(
                new Transaction(
                    List.of(isFirst),
                    List.of(
                        Query.of(KeyRange.single(x)), Delete.of(KeyRange.single(x)).previous(true)),
                    List.of()));
        assertThat(results.succeeded()).isTrue();
        assertThat(((Found) results.results().get(0)).keyValues().get(0).key()).isEqualTo(x);
        assertThat(((DeleteResult) results.results().get(1)).previous().get(0).key()).isEqualTo(x);

        assertThat(key(events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS))).isEqualTo("x");
        var deleted = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(deleted.previous().key()).isEqualTo(x);
      }
      try (var mine = one.lock("job").acquire();
          var theirs = two.lock("job").acquire()) {
        assertThat(mine.isHeld() && theirs.isHeld()).isTrue();
        assertThat(one.locks()).hasSize(1);
        assertThat(one.leases().status(one.locks().get(0).lease(), true).keys()).hasSize(1);
      }
    }
    assertThat(client.get("shop-b/x")).isPresent();
  }

  @Test
  void asynchronousCallsRunAtTheSameTime() {
    var async = client.async();
    var puts =
        IntStream.range(0, 200)
            .mapToObj(each -> async.put("async/" + each, "x"))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(puts).join();
    var range = KeyRange.prefix(ByteSequence.of("async/"));
    var count = async.get(Query.of(range)).thenApply(Found::count);
    assertThat(count.join()).isEqualTo(200);
    assertThat(async.get("async/7").join()).isPresent();
    assertThat(async.delete("async/7").thenCompose(gone -> async.delete("async/7")).join())
        .isFalse();
    assertThat(async.delete(Delete.of(range)).join().deleted()).isEqualTo(199);
    var unconditional = new Transaction(List.of(), List.of(), List.of());
    assertThat(async.transact(unconditional).join().succeeded()).isTrue();

    long lease = async.call(blocking -> blocking.leases().grant(30, 0)).join().id();
    assertThat(client.leases().list()).contains(lease);
    var future = Put.of(ByteSequence.of("x"), ByteSequence.of("x")).lease(12);
    assertThatThrownBy(() -> async.put(future).join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            QuorateException.Refused.class,
            e -> assertThat(e.reason()).isEqualTo("LEASE_NOT_FOUND"))
        .hasMessageContaining("requested lease not found");
  }

  /// An etcd server has no sessions, and writes are not repeated there.
  @Test
  void writesOnce() {
    var once = QuorateClient.builder().endpoints(cluster.addresses()).writingOnce().build();
    try (once) {
      assertThat(once.async().put("once", "1").join().revision()).isPositive();
      assertThat(once.delete("once")).isTrue();
      assertThat(once.async().delete("once").join()).isFalse();
    }
  }

  @Test
  void callsAreRepeatedWhileNoNodeIsAvailable() throws Exception {
    var builder = QuorateClient.builder().endpoints("127.0.0.1:" + FreePorts.next());
    try (var patient = builder.retryFor(Duration.ofMillis(400)).build()) {
      for (boolean isAsync : new boolean[] {false, true}) {
        long start = System.nanoTime();
        assertThatThrownBy(
                () -> {
                  if (isAsync) {
                    patient.async().put("x", "y").join();
                  } else {
                    patient.put("x", "y");
                  }
                })
            .hasMessageContaining("cannot connect to ");
        assertThat(Duration.ofNanos(System.nanoTime() - start))
            .isGreaterThan(Duration.ofMillis(400));
      }
    }
  }
}
