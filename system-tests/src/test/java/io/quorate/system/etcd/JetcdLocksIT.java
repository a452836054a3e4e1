package io.quorate.system.etcd;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.options.GetOption;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.system.Cluster;
import io.quorate.system.Node;
import io.quorate.system.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests locks and elections of etcd's Java client, which the nodes provide as services, in a
/// three-node cluster.
class JetcdLocksIT {
  private static @Nullable Cluster cluster;
  private static @Nullable Client client;

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.take();
    client = newClient(1, 2, 3);
  }

  @AfterAll
  static void end() {
    if (client != null) {
      client.close();
    }
  }

  private static Client newClient(int... nodes) {
    var urls = new ArrayList<String>();
    for (int node : nodes) {
      urls.add("http://" + cluster().endpoint(node));
    }
    return Client.builder().endpoints(urls.toArray(String[]::new)).build();
  }

  private static Cluster cluster() {
    return requireNonNull(cluster);
  }

  private static Client client() {
    return requireNonNull(client);
  }

  private static Election elections() {
    return client().getElectionClient();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static <T> T await(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static long grant(long ttl) throws Exception {
    return await(client().getLeaseClient().grant(ttl)).getID();
  }

  private static CompletableFuture<LockResponse> lock(Client by, String name, long lease) {
    return by.getLockClient().lock(bytes(name), lease);
  }

  private static void unlock(LockResponse lock) throws Exception {
    await(client().getLockClient().unlock(lock.getKey()));
  }

  private static List<String> keys(String prefix) throws Exception {
    var all = GetOption.builder().isPrefix(true).build();
    return await(client().getKVClient().get(bytes(prefix), all)).getKvs().stream()
        .map(each -> each.getKey().toString(UTF_8))
        .toList();
  }

  private static void waits(CompletableFuture<?> call) throws Exception {
    TimeUnit.MILLISECONDS.sleep(300);
    assertThat(call).isNotDone();
  }

  // Locks

  @Test
  void lockPassesOnWhenItIsReleased() throws Exception {
    long lease = grant(600);
    var first = await(lock(client(), "released", lease));
    assertThat(first.getKey()).isEqualTo(bytes("released/" + Long.toHexString(lease)));
    var second = lock(client(), "released", 0);
    waits(second);
    unlock(first);
    unlock(await(second));
    assertThat(keys("released/")).isEmpty();
  }

  @Test
  void lockPassesOnWhenItsLeaseExpires() throws Exception {
    await(lock(client(), "expired", grant(2)));
    var second = lock(client(), "expired", 0);
    waits(second);
    unlock(await(second));
  }

  @Test
  void lockNeedsAnExistingLease() {
    assertThatThrownBy(() -> await(lock(client(), "missing", 123_456)))
        .hasStackTraceContaining("etcdserver: requested lease not found");
  }

  @Test
  void namespacesHaveLocksOfTheirOwn() throws Exception {
    try (var other =
        Client.builder()
            .endpoints("http://" + cluster().endpoint(1))
            .namespace(bytes("space/"))
            .build()) {
      var ours = await(lock(client(), "same", 0));
      var theirs = await(lock(other, "same", 0));
      assertThat(keys("space/same/")).containsExactly("space/" + theirs.getKey().toString(UTF_8));
      unlock(ours);
      await(other.getLockClient().unlock(theirs.getKey()));
    }
  }

  /// Each client connects to another node than the next one.
  @Test
  void onlyOneClientHoldsTheLock() throws Exception {
    var holders = new AtomicInteger();
    var threads = new ArrayList<CompletableFuture<Void>>();
    for (int i = 0; i < 6; i++) {
      int node = i % 3 + 1;
      threads.add(
          CompletableFuture.runAsync(() -> {
            try (var own = newClient(node)) {
              for (int round = 0; round < 5; round++) {
                var lock = await(lock(own, "one", 0));
                assertThat(holders.incrementAndGet()).isOne();
                TimeUnit.MILLISECONDS.sleep(5);
                holders.decrementAndGet();
                await(own.getLockClient().unlock(lock.getKey()));
              }
            } catch (Exception e) {
              throw new AssertionError(e);
            }
          }));
    }
    for (var thread : threads) {
      thread.get(1, TimeUnit.MINUTES);
    }
  }

  @Test
  void disconnectedClientLeavesTheQueue() throws Exception {
    var first = await(lock(client(), "left", 0));
    try (var leaving = newClient(2)) {
      assertThat(lock(leaving, "left", grant(600))).isNotDone();
      awaitWaiting("left/");
    }
    awaitOnly(first);
    unlock(first);
  }

  @Test
  void callThatTimesOutLeavesTheQueue() throws Exception {
    var first = await(lock(client(), "late", 0));
    var request =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("late")).setLease(grant(600));
    try (var node = Node.at(cluster().endpoint(3))) {
      var stub = LockGrpc.newBlockingStub(node.channel());
      assertThatThrownBy(
              () -> stub.withDeadlineAfter(500, TimeUnit.MILLISECONDS).lock(request.build()))
          .hasMessageStartingWith("DEADLINE_EXCEEDED");
      awaitOnly(first);
    }
    unlock(first);
  }

  /// Waits until a client waits for a lock.
  private static void awaitWaiting(String queue) {
    Awaitility.await().atMost(PATIENCE).until(() -> keys(queue).size() == 2);
  }

  /// Waits until the queue of a lock has no key except that of its holder.
  private static void awaitOnly(LockResponse holder) {
    var key = holder.getKey().toString(UTF_8);
    var queue = key.substring(0, key.indexOf('/') + 1);
    Awaitility.await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(keys(queue)).containsExactly(key));
  }

  @Test
  void stoppingNodeDeletesTheKeysOfItsWaitingClients() throws Exception {
    var first = await(lock(client(), "stopped", 0));
    int node = cluster().aFollower();
    try (var waiting = newClient(node)) {
      assertThat(lock(waiting, "stopped", grant(600))).isNotDone();
      awaitWaiting("stopped/");
      assertThat(cluster().terminate(node)).isZero();
      assertThat(keys("stopped/")).containsExactly(first.getKey().toString(UTF_8));
      cluster().start(node);
      cluster().awaitReady(node);
    }
    unlock(first);
  }

  // Elections

  private static LeaderKey campaign(String name, long lease, String value) throws Exception {
    return await(elections().campaign(bytes(name), lease, bytes(value))).getLeader();
  }

  private static String leader(String name) throws Exception {
    return await(elections().leader(bytes(name))).getKv().getValue().toString(UTF_8);
  }

  @Test
  void leaderProclaimsAndResigns() throws Exception {
    assertThatThrownBy(() -> leader("led")).hasCauseInstanceOf(NoLeaderException.class);
    long lease = grant(600);
    var leadership = campaign("led", lease, "a");
    assertThat(leadership.getName()).isEqualTo(bytes("led"));
    assertThat(leadership.getLease()).isEqualTo(lease);
    assertThat(keys("led/")).containsExactly(leadership.getKey().toString(UTF_8));
    assertThat(leader("led")).isEqualTo("a");
    await(elections().proclaim(leadership, bytes("b")));
    assertThat(leader("led")).isEqualTo("b");
    assertThat(campaign("led", lease, "c").getRevision()).isEqualTo(leadership.getRevision());
    assertThat(leader("led")).isEqualTo("c");
    await(elections().resign(leadership));
    assertThat(keys("led/")).isEmpty();
    assertThatThrownBy(() -> await(elections().proclaim(leadership, bytes("d"))))
        .hasCauseInstanceOf(NotLeaderException.class);
  }

  private static final class Observer implements Election.Listener {
    final ConcurrentLinkedQueue<String> seen = new ConcurrentLinkedQueue<>();

    @Override
    public void onNext(LeaderResponse response) {
      seen.add(response.getKv().getValue().toString(UTF_8));
    }

    @Override
    public void onError(Throwable error) {
      seen.add(error.toString());
    }

    @Override
    public void onCompleted() {
      seen.add("completed");
    }

    void awaitSeen(String... values) {
      Awaitility.await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(seen).containsExactly(values));
    }
  }

  @Test
  void observerSeesTheLeaders() throws Exception {
    var early = new Observer();
    elections().observe(bytes("observed"), early);
    var first = campaign("observed", grant(600), "a");
    early.awaitSeen("a");
    var late = new Observer();
    elections().observe(bytes("observed"), late);
    late.awaitSeen("a");
    var second = elections().campaign(bytes("observed"), grant(600), bytes("b"));
    waits(second);
    await(elections().proclaim(first, bytes("c")));
    early.awaitSeen("a", "c");
    await(elections().resign(first));
    await(second);
    early.awaitSeen("a", "c", "b");
    late.awaitSeen("a", "c", "b");
  }
}
