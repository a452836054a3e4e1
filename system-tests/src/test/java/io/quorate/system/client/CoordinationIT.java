package io.quorate.system.client;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ByteSequence;
import io.quorate.client.Delete;
import io.quorate.client.Election.Leader;
import io.quorate.client.ElectionListener;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.LockListener;
import io.quorate.client.LockStatus;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// Read-write locks, semaphores, elections, counters, software transactions and registrations of
/// the Java client, with three of our nodes and with an etcd server.
@ParameterizedClass
@EnumSource(Product.class)
class CoordinationIT {
  private static final Duration LEASE = Duration.ofHours(1);
  private static final LockListener NOBODY = new LockListener() {};

  private static Product.Running cluster;
  private static QuorateClient first;
  private static QuorateClient second;

  @Parameter Product product;

  @BeforeParameterizedClassInvocation
  static void start(Product product) throws Exception {
    cluster = product.start("coordination");
    first = QuorateClient.connect(cluster.addresses()).within(PATIENCE);
    second = QuorateClient.connect(cluster.addresses()).within(PATIENCE);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    first.close();
    second.close();
    cluster.close();
  }

  private static void together(int threads, Callable<?> work) throws Exception {
    try (var executor = Executors.newFixedThreadPool(threads)) {
      var running = new ArrayList<Future<?>>();
      for (int i = 0; i < threads; i++) {
        running.add(executor.submit(work));
      }
      for (var each : running) {
        each.get();
      }
    }
  }

  private static List<LockStatus> status(String lock) {
    return first.locks().stream().filter(each -> each.name().equals(lock)).toList();
  }

  @Test
  void readersShareTheLockAndWritersDoNot() throws Exception {
    var mine = first.readWriteLock("file");
    var other = second.readWriteLock("file");
    try (var reading = mine.readLock().acquire();
        var alsoReading = other.readLock().acquire()) {
      assertThat(alsoReading.token()).isGreaterThan(reading.token());
      assertThat(status("file")).hasSize(2).allMatch(LockStatus::isShared);
      assertThat(second.lock("file").tryAcquire(Duration.ZERO)).isEmpty();
      reading.guarded().get("file");
      assertThatThrownBy(() -> reading.guarded().put("file", "x"))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("a read lock guards only reads");
    }
    mine.writeLock().lock();
    try {
      assertThat(other.readLock().tryLock(100, TimeUnit.MILLISECONDS)).isFalse();
      assertThatThrownBy(() -> mine.readLock().tryLock())
          .hasMessageContaining("holds the other lock");
      mine.writeLock().guarded().put("file", "written");
    } finally {
      mine.writeLock().unlock();
    }
    assertThat(status("file")).isEmpty();
  }

  /// A reader waits for an earlier writer, because readers that keep coming would otherwise keep
  /// the writer out forever.
  @Test
  void readerWaitsForAnEarlierWriter() throws Exception {
    var reading = first.readWriteLock("fair").readLock().acquire();
    try (var thread = Executors.newSingleThreadExecutor()) {
      var writing = thread.submit(() -> second.readWriteLock("fair").writeLock().acquire());
      Awaitility.await().until(() -> status("fair").get(0).waiters() == 1);
      assertThat(first.readWriteLock("fair").readLock().tryLock()).isFalse();
      reading.close();
      writing.get().close();
    }
    assertThat(first.readWriteLock("fair").readLock().tryAcquire(Duration.ZERO)).isPresent();
  }

  @Test
  void semaphoreLimitsTheHolders() throws Exception {
    var inside = new AtomicInteger();
    var most = new AtomicInteger();
    together(
        6,
        () -> {
          var semaphore = (inside.get() % 2 == 0 ? first : second).semaphore("workers", 2);
          for (int i = 0; i < 4; i++) {
            try (var permit = semaphore.acquire()) {
              most.accumulateAndGet(inside.incrementAndGet(), Math::max);
              permit.guarded().put("workers", "x");
              Thread.sleep(50);
              inside.decrementAndGet();
            }
          }
          return null;
        });
    assertThat(most.get()).isBetween(1, 2);
    try (var one = first.semaphore("workers", 2).acquire();
        var two = second.semaphore("workers", 2).acquire()) {
      assertThat(one.isHeld() && two.isHeld()).isTrue();
      assertThat(first.semaphore("workers", 2).tryAcquire(Duration.ofMillis(100))).isEmpty();
    }
  }

  /// Says who leads, and leads until it is interrupted.
  private record Speaker(String name, BlockingQueue<String> said) implements ElectionListener {
    @Override
    public void onElected(HeldLock leadership) throws InterruptedException {
      leadership.guarded().put("leader", name);
      said.add(name + " leads");
      Thread.sleep(Long.MAX_VALUE);
    }

    @Override
    public void onLost() {
      said.add(name + " lost");
    }
  }

  @Test
  void nextCandidateIsElectedWhenTheLeaderGoes() throws Exception {
    var said = new LinkedBlockingQueue<String>();
    var leaders = new LinkedBlockingQueue<Optional<String>>();
    var election = first.election("scheduler", LEASE);
    var observer =
        second.election("scheduler").observe(leader -> leaders.add(leader.map(Leader::value)));
    try (observer) {
      assertThat(leaders.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEmpty();
      var one = election.stand("one", new Speaker("one", said));
      assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("one leads");
      assertThat(leaders.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).contains("one");
      var two = second.election("scheduler", LEASE).stand("two", new Speaker("two", said));
      try (two) {
        var broken = election.leader().orElseThrow();
        assertThat(broken.value()).isEqualTo("one");
        one.close();
        assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("two leads");
        var next = leaders.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        // The observer may see that there was no leader for a moment.
        assertThat(next.isEmpty() ? leaders.poll(PATIENCE_SECONDS, TimeUnit.SECONDS) : next)
            .contains("two");
        assertThat(election.leader().orElseThrow().token()).isGreaterThan(broken.token());
        // Somebody deletes the leader's key.
        var keys = KeyRange.prefix(ByteSequence.of("quorate/election/scheduler/"));
        assertThat(first.delete(Delete.of(keys)).deleted()).isEqualTo(1);
        assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("two lost");
        assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("two leads");
      }
    }
    assertThat(election.leader()).isEmpty();
    assertThat(said).isEmpty();
  }

  /// A leader may learn that it has lost the leadership from a refused write.
  @Test
  void leaderWhoseWriteIsRefusedStandsAgain() throws Exception {
    var said = new LinkedBlockingQueue<String>();
    var elections = new AtomicInteger();
    var listener =
        new ElectionListener() {
          @Override
          public void onElected(HeldLock leadership) {
            said.add("leads");
            if (elections.getAndIncrement() == 0) {
              var keys = KeyRange.prefix(ByteSequence.of("quorate/election/writer/"));
              first.delete(Delete.of(keys));
              leadership.guarded().put("leader", "too late");
            }
          }

          @Override
          public void onLost() {
            said.add("lost");
          }
        };
    var candidacy = first.election("writer").stand(listener);
    assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("leads");
    assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("lost");
    assertThat(said.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo("leads");
    candidacy.close();
    assertThat(said).isEmpty();
  }

  @Test
  void noIncrementIsLost() throws Exception {
    together(
        4,
        () -> {
          for (int i = 0; i < 25; i++) {
            first.counter("visits").incrementAndGet();
            second.counter("visits").addAndGet(2);
          }
          return null;
        });
    assertThat(first.counter("visits").get()).isEqualTo(300);
    assertThat(first.counter("visits").compareAndSet(1, 2)).isFalse();
    assertThat(first.counter("visits").compareAndSet(300, Long.MAX_VALUE)).isTrue();
    assertThatThrownBy(() -> first.counter("visits").incrementAndGet())
        .isInstanceOf(ArithmeticException.class);
    first.put("text", "many");
    assertThatThrownBy(() -> first.counter("text").get())
        .hasMessage("key \"text\" holds no number: many");
  }

  private static long balance(Optional<KeyValue> account) {
    return account.map(each -> Long.parseLong(each.value().toString())).orElseThrow();
  }

  /// Each read of both accounts sees the same sum, and no transfer is lost.
  @Test
  void transfersKeepTheSum() throws Exception {
    first.put("account/a", "1000");
    first.put("account/b", "1000");
    together(
        4,
        () -> {
          for (int i = 0; i < 20; i++) {
            first.atomically(transaction -> {
              long a = balance(transaction.get("account/a"));
              long b = balance(transaction.get("account/b"));
              assertThat(a + b).isEqualTo(2000);
              transaction.put("account/a", Long.toString(a - 1));
              transaction.put("account/b", Long.toString(b + 1));
              assertThat(balance(transaction.get("account/a"))).isEqualTo(a - 1);
              return null;
            });
          }
          return null;
        });
    assertThat(balance(second.get("account/a"))).isEqualTo(920);
    assertThat(balance(second.get("account/b"))).isEqualTo(1080);
  }

  @Test
  void registrationReturnsAfterItsLeaseIsLost() throws Exception {
    var put = Put.of(ByteSequence.of("services/web"), ByteSequence.of("10.0.0.7:8080"));
    var registration = first.register(put, LEASE);
    try (registration) {
      long lease = second.get("services/web").orElseThrow().lease();
      second.leases().revoke(lease);
      Awaitility.await().until(() -> second.get("services/web").isPresent());
      assertThat(second.get("services/web").orElseThrow().lease()).isNotEqualTo(lease);
    }
    assertThat(second.get("services/web")).isEmpty();
  }

  @Test
  void badParametersAreRefused() {
    assertThatThrownBy(() -> first.semaphore("none", 0)).hasMessageContaining("at least one");
    assertThatThrownBy(() -> first.lock("")).hasMessageContaining("needs a name");
    assertThatThrownBy(() -> first.election("")).hasMessageContaining("needs a name");
    assertThatThrownBy(() -> first.lock("short", Duration.ofMillis(10), NOBODY))
        .hasMessageContaining("at least a second");
  }
}
