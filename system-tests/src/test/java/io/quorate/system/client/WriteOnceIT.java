package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.Etcd;
import io.quorate.system.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Writes that take effect once, by the Java client.
class WriteOnceIT {
  private static final int THREADS = 4;
  private static final int KILLS = 4;

  /// Puts until the test stops it.
  ///
  /// @return the number of puts
  private static long put(QuorateClient client, String key, AtomicBoolean isOver) {
    long count = 0;
    while (!isOver.get()) {
      client.put(key, "value");
      count++;
    }
    return count;
  }

  /// Each put raises the version of its key, so a lost or repeated one shows.
  @Test
  void eachPutTakesEffectOnceWhileLeadersAreKilled() throws Exception {
    var isOver = new AtomicBoolean();
    try (var cluster = Cluster.of(3, "write-once").startAll();
        var plain = QuorateClient.connect(Arrays.asList(cluster.endpoints().split(",")));
        var threads = Executors.newFixedThreadPool(THREADS)) {
      var client = plain.within(PATIENCE).writingOnce();
      var counts = new ArrayList<Future<Long>>();
      for (int i = 0; i < THREADS; i++) {
        var key = "key" + i;
        counts.add(threads.submit(() -> put(client, key, isOver)));
      }
      try {
        for (int i = 0; i < KILLS; i++) {
          Thread.sleep(1_000);
          int leader = cluster.awaitLeader();
          cluster.kill(leader);
          cluster.start(leader);
          cluster.awaitReady(leader);
        }
      } finally {
        isOver.set(true);
      }
      for (int i = 0; i < THREADS; i++) {
        long count = counts.get(i).get();
        assertThat(count).isPositive();
        assertThat(plain.get("key" + i).orElseThrow().version()).isEqualTo(count);
      }
      assertThat(client.delete("key0")).isTrue();
      assertThat(client.delete("key0")).isFalse();
    }
  }

  @Test
  void writeThatIsStuckAtTheOnlyEndpointIsCancelledOnANewConnection() throws Exception {
    try (var cluster = Cluster.of(1, "write-stuck").startAll();
        var relay = new Relay(cluster.endpoint(1));
        var client = QuorateClient.connect(relay.endpoint());
        var other = cluster.connect()) {
      client.put("key", "first");
      Thread.sleep(500); // the first renewal of the session's lease is answered
      relay.hold();
      assertThatThrownBy(() -> client.within(Duration.ofSeconds(4)).put("key", "late"))
          .isInstanceOf(QuorateException.Refused.class);

      other.put("key", "newer");
      relay.release();
      Thread.sleep(1_000);
      assertThat(other.get("key").orElseThrow().value()).hasToString("newer");
    }
  }

  @Test
  void etcdHasNoSessions() throws Exception {
    try (var etcd = new Etcd("write-once-etcd");
        var client = QuorateClient.connect(etcd.endpoint())) {
      var once = client.writingOnce();
      once.put("key", "value");
      assertThat(once.get("key").orElseThrow().version()).isEqualTo(1);
    }
  }
}
