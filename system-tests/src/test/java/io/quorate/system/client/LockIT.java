package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.DistributedLock;
import io.quorate.client.KeyRange;
import io.quorate.client.LockListener;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import io.quorate.system.LockHolder;
import io.quorate.system.SharedCluster;
import io.quorate.system.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The locks of the Java client, on three processes.
class LockIT {
  /// A lease duration that is longer than any wait of a test, so a lock that becomes free was
  /// released and has not expired.
  private static final Duration LEASE = Duration.ofHours(1);

  private static final Duration SHORT_LEASE = Duration.ofSeconds(3);
  private static final LockListener NOBODY = new LockListener() {};

  private static Cluster cluster;
  private static QuorateClient first;
  private static QuorateClient second;

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.take();
    first = connect();
    second = connect();
  }

  private static QuorateClient connect() {
    return QuorateClient.connect(Arrays.asList(cluster.endpoints().split(","))).within(PATIENCE);
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
  }

  /// While a lock is held, its holder may repeat a put whose answer was lost.
  private static <T> T persistently(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (QuorateException.LockLost e) {
        throw e;
      } catch (QuorateException e) {
        System.out.println("again: " + e.getMessage());
      }
    }
  }

  /// Reads and writes a counter in separate steps, so that two holders at a time lose an increment.
  private static long count(DistributedLock lock, int times) {
    long last = 0;
    for (int i = 0; i < times; i++) {
      lock.lock();
      try {
        assertThat(lock.token()).isGreaterThan(last);
        last = lock.token();
        var found = persistently(() -> lock.guarded().get("counter"));
        int value = found.map(each -> Integer.parseInt(each.value().toString())).orElse(0);
        persistently(() -> lock.guarded().put("counter", Integer.toString(value + 1)));
      } finally {
        lock.unlock();
      }
    }
    return last;
  }

  @Test
  void oneHolderAtATimeWhileTheLeaderIsKilled() throws Exception {
    var shared = first.lock("count/er", LEASE, NOBODY);
    try (var threads = Executors.newFixedThreadPool(4)) {
      var counting = new ArrayList<Future<Long>>();
      for (var lock :
          new DistributedLock[] {shared, shared, second.lock("count/er", LEASE, NOBODY)}) {
        counting.add(threads.submit(() -> count(lock, 20)));
      }
      await().atMost(PATIENCE).until(() -> first.get("counter").isPresent());
      int leader = cluster.awaitLeader();
      cluster.kill(leader);
      for (var each : counting) {
        each.get();
      }
      cluster.start(leader);
      cluster.awaitReady(leader);
    }
    assertThat(first.get("counter").orElseThrow().value()).hasToString("60");
    var left = KeyRange.prefix(ByteSequence.of("quorate/lock/"));
    assertThat(first.get(Query.of(left)).count()).isZero();
  }

  @Test
  void waitCanEndAndLockCanBeEnteredTwice() throws Exception {
    var lock = first.lock("twice");
    var other = second.lock("twice");
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.tryLock()).isTrue();
    assertThat(other.tryLock()).isFalse();
    assertThat(other.tryLock(300, TimeUnit.MILLISECONDS)).isFalse();
    lock.unlock();
    assertThat(other.tryLock()).isFalse();
    Callable<Void> waiting =
        () -> {
          other.lockInterruptibly();
          return null;
        };
    try (var thread = Executors.newSingleThreadExecutor()) {
      var waits = thread.submit(waiting);
      await()
          .atMost(PATIENCE)
          .until(() ->
              first.locks().stream()
                  .anyMatch(each -> each.name().equals("twice") && each.waiters() > 0));
      waits.cancel(true);
    }
    lock.unlock();
    assertThat(other.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    other.unlock();
    assertThatThrownBy(other::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // the failures of the lock itself are tested
  void lostLockChangesNothing() throws Exception {
    var lost = new CountDownLatch(1);
    var listener =
        new LockListener() {
          @Override
          public void onLost() {
            lost.countDown();
          }
        };
    var lock = first.lock("broken", LEASE, listener);
    lock.lock();
    lock.guarded().put("guarded", "before");
    var locks = KeyRange.prefix(ByteSequence.of("quorate/lock/broken/"));
    assertThat(second.delete(Delete.of(locks)).deleted()).isEqualTo(1);
    assertThat(lost.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(lock.held().isHeld()).isFalse();
    assertThatThrownBy(() -> lock.guarded().put("guarded", "after"))
        .isInstanceOf(QuorateException.LockLost.class)
        .hasMessageContaining("lock \"broken\" is no longer held");
    assertThatThrownBy(lock::lock).isInstanceOf(QuorateException.LockLost.class);
    assertThat(first.get("guarded").orElseThrow().value()).hasToString("before");
    assertThatThrownBy(lock::unlock).isInstanceOf(QuorateException.LockLost.class);
    lock.lock();
    lock.unlock();
  }

  @Test
  void closedClientReleasesItsLocks() throws Exception {
    var closed = connect();
    assertThat(closed.lock("left", LEASE, NOBODY).tryLock()).isTrue();
    closed.close();
    var next = second.lock("left");
    assertThat(next.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    next.unlock();
  }

  /// The holder is paused for longer than its lease, in the middle of its writes.
  @Test
  @Tag(Suite.TIMING)
  void pausedHolderChangesNothingAfterItsLease() throws Exception {
    var holder = LockHolder.start(cluster.endpoint(1), "paused", "paused", SHORT_LEASE);
    try (var out = holder.inputReader()) {
      assertThat(out.readLine()).isEqualTo("held");
      Cluster.signalProcess(holder.pid(), "STOP");
      var next = second.lock("paused", LEASE, NOBODY);
      assertThat(next.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
      next.guarded().put("paused", "next");
      Cluster.signalProcess(holder.pid(), "CONT");
      assertThat(out.readLine()).isEqualTo("lost");
      assertThat(next.held().isHeld()).isTrue();
      next.unlock();
      assertThat(first.get("paused").orElseThrow().value()).hasToString("next");
    } finally {
      holder.destroyForcibly();
    }
  }

  @Test
  void terminatedHolderReleasesAtOnce() throws Exception {
    var holder = LockHolder.start(cluster.endpoint(1), "terminated", "terminated", LEASE);
    try (var out = holder.inputReader()) {
      assertThat(out.readLine()).isEqualTo("held");
      Cluster.signalProcess(holder.pid(), "TERM");
      holder.waitFor();
      assertThat(second.lock("terminated").tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    } finally {
      holder.destroyForcibly();
    }
  }
}
