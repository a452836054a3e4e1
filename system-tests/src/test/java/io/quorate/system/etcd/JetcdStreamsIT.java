package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.quorate.system.Cluster;
import io.quorate.system.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// jetcd's watches and snapshots, also while nodes restart, against three processes.
class JetcdStreamsIT {
  /// After this time, a put counts as lost with the node that was killed.
  private static final int ATTEMPT_SECONDS = 5;

  private static @Nullable Cluster cluster;
  private static @Nullable Client client;

  @BeforeAll
  static void start() throws Exception {
    var started = SharedCluster.take();
    cluster = started;
    client = Client.builder().endpoints(urls(started)).build();
  }

  @AfterAll
  static void end() {
    if (client != null) {
      client.close();
    }
  }

  private static String[] urls(Cluster cluster) {
    return IntStream.rangeClosed(1, cluster.size())
        .mapToObj(node -> "http://" + cluster.endpoint(node))
        .toArray(String[]::new);
  }

  private Client client() {
    return requireNonNull(client);
  }

  private KV kv() {
    return client().getKVClient();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static <T> T await(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private long put(String key, String value) throws Exception {
    return await(kv().put(bytes(key), bytes(value))).getHeader().getRevision();
  }

  /// What a watcher received: events as `PUT key=value` or `DELETE key`, in their order.
  private static final class Received implements Watch.Listener {
    final List<String> events = new CopyOnWriteArrayList<>();
    final List<String> previous = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> created = new CompletableFuture<>();
    final CompletableFuture<Void> completed = new CompletableFuture<>();
    final CompletableFuture<Throwable> failed = new CompletableFuture<>();

    @Override
    public void onNext(WatchResponse response) {
      if (response.isCreatedNotify()) {
        created.complete(null);
      }
      for (var event : response.getEvents()) {
        events.add(describe(event));
        previous.add(event.getPrevKV().getValue().toString(UTF_8));
      }
    }

    private static String describe(WatchEvent event) {
      var key = event.getKeyValue().getKey().toString(UTF_8);
      return event.getEventType() == WatchEvent.EventType.PUT
          ? "PUT %s=%s".formatted(key, event.getKeyValue().getValue().toString(UTF_8))
          : "DELETE " + key;
    }

    @Override
    public void onError(Throwable failure) {
      failed.complete(failure);
    }

    @Override
    public void onCompleted() {
      completed.complete(null);
    }

    void awaitEvents(int number) {
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(events).hasSizeGreaterThanOrEqualTo(number));
    }
  }

  @Test
  void watchesAPrefixFromAnOldRevision() throws Exception {
    long first = put("w/a", "1");
    put("w/a", "2");
    put("other", "x");
    await(kv().delete(bytes("w/a")));
    var all = new Received();
    var deletes = new Received();
    var options = WatchOption.builder().isPrefix(true).withRevision(first).withPrevKV(true);
    var watcher = client().getWatchClient().watch(bytes("w/"), options.build(), all);
    try (var _ =
        client().getWatchClient().watch(bytes("w/"), options.withNoPut(true).build(), deletes)) {
      all.awaitEvents(3);
      put("w/b", "3");
      all.awaitEvents(4);
      assertThat(all.events).containsExactly("PUT w/a=1", "PUT w/a=2", "DELETE w/a", "PUT w/b=3");
      assertThat(all.previous).containsExactly("", "1", "2", "");
      deletes.awaitEvents(1);
      assertThat(deletes.events).containsExactly("DELETE w/a");
      watcher.close();
      await(all.completed);
    }
  }

  @Test
  void watchFromACompactedRevisionFails() throws Exception {
    long first = put("compacted", "1");
    long second = put("compacted", "2");
    await(kv().compact(second));
    // A node refuses old revisions as soon as it has applied the compaction.
    await(kv().get(bytes("compacted")));
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          var received = new Received();
          var options = WatchOption.builder().withRevision(first).build();
          try (var _ = client().getWatchClient().watch(bytes("compacted"), options, received)) {
            assertThat(received.failed.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(
                    CompactedException.class,
                    failure -> assertThat(failure.getCompactedRevision()).isEqualTo(second));
          }
        });
  }

  @Test
  void namespaceHidesOtherKeys() throws Exception {
    var nodes = requireNonNull(cluster);
    put("outside", "x");
    try (var tenant = Client.builder().endpoints(urls(nodes)).namespace(bytes("tenant/")).build()) {
      var received = new Received();
      var options = WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
      try (var _ = tenant.getWatchClient().watch(bytes("k"), options, received)) {
        await(received.created);
        await(tenant.getKVClient().put(bytes("k"), bytes("v"), PutOption.DEFAULT));
        received.awaitEvents(1);
        assertThat(received.events).containsExactly("PUT k=v");
      }
      assertThat(await(tenant.getKVClient().get(bytes("outside"))).getKvs()).isEmpty();
    }
    assertThat(await(kv().get(bytes("tenant/k"), GetOption.DEFAULT)).getKvs()).hasSize(1);
  }

  @Test
  void watchContinuesWhileNodesRestart() throws Exception {
    var nodes = requireNonNull(cluster);
    var received = new Received();
    var options = WatchOption.builder().withCreateNotify(true).build();
    try (var _ = client().getWatchClient().watch(bytes("counter"), options, received)) {
      await(received.created);
      for (int node = 1; node <= nodes.size(); node++) {
        nodes.kill(node);
        putUntilAcknowledged("counter", "without " + node);
        nodes.start(node);
        nodes.awaitReady(node);
        putUntilAcknowledged("counter", "with " + node);
      }
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(received.events).contains("PUT counter=with 3"));
      // A put whose response was lost may have taken effect twice, so repetitions are removed.
      assertThat(received.events.stream().distinct())
          .containsExactly(
              "PUT counter=without 1",
              "PUT counter=with 1",
              "PUT counter=without 2",
              "PUT counter=with 2",
              "PUT counter=without 3",
              "PUT counter=with 3");
    }
  }

  private void putUntilAcknowledged(String key, String value) {
    Awaitility.await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() ->
            kv().put(bytes(key), bytes(value)).get(ATTEMPT_SECONDS, TimeUnit.SECONDS) != null);
  }

  @Test
  void savesASnapshotAndDefragments() throws Exception {
    var nodes = requireNonNull(cluster);
    put("saved", "1");
    var maintenance = client().getMaintenanceClient();
    var file = Path.of("target", "it", "jetcd.db").toAbsolutePath();
    try (var out = Files.newOutputStream(file)) {
      assertThat(await(maintenance.snapshot(out))).isEqualTo(Files.size(file));
    }
    var status = Cluster.run(Cluster.quorate("snapshot", "status", file.toString()));
    assertThat(status.exit()).as(status.err()).isZero();

    await(maintenance.defragmentMember("http://" + nodes.endpoint(1)));
    assertThat(await(maintenance.listAlarms()).getAlarms()).isEmpty();
  }
}
