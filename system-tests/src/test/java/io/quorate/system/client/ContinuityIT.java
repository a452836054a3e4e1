package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyRange;
import io.quorate.client.LockListener;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// The watches, leases, locks, sessions and open transactions of a client outlast changes.
class ContinuityIT {
  private static final Duration TTL = Duration.ofSeconds(5);

  private static QuorateClient connect(List<String> addresses) {
    return QuorateClient.builder()
        .endpoints(addresses)
        .timeout(PATIENCE)
        .retryFor(PATIENCE)
        .followingMembers(Duration.ofMillis(200))
        .build();
  }

  /// Runs a change beside a writer with a session, and checks that nothing is lost or repeated.
  private static void outlast(QuorateClient client, Runnable change) throws Exception {
    client.groups().create("other");
    var versions = new CopyOnWriteArrayList<Long>();
    var writes = new AtomicLong();
    var isOver = new AtomicBoolean();
    long lease = client.leases().grant(TTL).id();
    client.put(Put.of("leased", "x").lease(lease));
    var open = client.begin();
    assertThat(open.get("moved")).isEmpty();
    open.put("moved", "x");
    open.in("other").put("moved", "x");
    try (var _ = client.leases().keepAlive(lease);
        var held = client.lock("job", TTL, new LockListener() {}).acquire();
        var _ =
            client.watch(
                KeyRange.prefix("counted"), event -> versions.add(event.keyValue().version()));
        var threads = Executors.newSingleThreadExecutor()) {
      var writer =
          threads.submit(() -> {
            while (!isOver.get()) {
              client.writingOnce().put("counted", "x");
              writes.incrementAndGet();
            }
          });
      try {
        change.run();
        Thread.sleep(TTL.plusSeconds(1)); // a lease that is no longer renewed would expire
      } finally {
        isOver.set(true);
      }
      writer.get();
      assertThat(held.isHeld()).isTrue();
      held.guarded().put("guarded", "x");
      assertThat(client.get("leased")).isPresent();
      assertThat(open.commit()).isTrue();
      assertThat(client.inGroup("other").get("moved")).isPresent();
      assertThat(client.get("counted").orElseThrow().version()).isEqualTo(writes.get());
      Awaitility.await().atMost(PATIENCE).until(() -> versions.size() >= writes.get());
      assertThat(versions).isEqualTo(LongStream.rangeClosed(1, writes.get()).boxed().toList());
    }
  }

  @Test
  void workOutlastsSwitchesInAllDirections() throws Exception {
    try (var cluster = EmbeddedCluster.builder().nodes(3).start();
        var client = connect(cluster.addresses())) {
      outlast(
          client,
          () -> {
            for (var protocol : List.of("paxos", "zab", "raft", "zab", "paxos", "raft")) {
              for (var group : List.of("default", "other")) {
                assertThat(client.groups().switchProtocol(group, protocol).protocol())
                    .isEqualTo(protocol);
              }
            }
          });
    }
  }

  @Test
  void clientFollowsAClusterThatLeavesAllItsAddresses() throws Exception {
    try (var cluster = EmbeddedCluster.builder().nodes(2).start();
        var client = connect(cluster.addresses())) {
      outlast(
          client,
          () -> {
            for (int node = 1; node <= 2; node++) {
              cluster.add();
              awaitAddresses(client, cluster);
              cluster.remove(node);
            }
            awaitAddresses(client, cluster);
          });
      assertThat(client.currentAddresses()).doesNotContainAnyElementsOf(client.addresses());
    }
  }

  private static void awaitAddresses(QuorateClient client, EmbeddedCluster cluster) {
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(client.currentAddresses()).hasSameElementsAs(cluster.addresses()));
  }
}
