package io.quorate.embedded;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Comparison;
import io.quorate.client.Delete;
import io.quorate.client.ElectionListener;
import io.quorate.client.Event;
import io.quorate.client.HeldLock;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValues;
import io.quorate.client.LockListener;
import io.quorate.client.Put;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchListener;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The part of the Java client that the simulator does not run: threads, listeners and sockets.
@SuppressWarnings("LockNotBeforeTry") // the locks themselves are tested
@Tag("slow")
class ClientThreadsTest {
  private static final EmbeddedCluster cluster = EmbeddedCluster.start();

  private final QuorateClient client = cluster.connect();
  private final QuorateClient other = cluster.connect();
  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void closeClients() {
    client.close();
    other.close();
  }

  private void hears(String... expected) throws InterruptedException {
    for (var each : expected) {
      assertThat(heard.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).contains(each);
    }
  }

  private void awaitWaiters(int count) throws InterruptedException {
    while (other.locks().getFirst().waiters() < count) {
      Thread.sleep(10);
    }
  }

  /// Waits until a thread blocks. A wait that ignores interrupts clears the flag before that.
  private static void awaitParked(Thread thread) throws InterruptedException {
    while (thread.isAlive()
        && (thread.isInterrupted() || thread.getState() != Thread.State.WAITING)) {
      Thread.sleep(10);
    }
  }

  @Test
  void closeStopsALeaderBeforeItsSuccessorBegins() throws Exception {
    client
        .election("closing")
        .stand(leadership -> {
          heard.add("first leads");
          try {
            Thread.sleep(Long.MAX_VALUE);
          } finally {
            Thread.sleep(300);
            heard.add("first has stopped");
          }
        });
    hears("first leads");
    other.election("closing").stand(leadership -> heard.add("second leads"));
    client.close();
    hears("first has stopped", "second leads");
  }

  @Test
  void leaderThatWritesHearsOfEachLoss() throws Exception {
    client
        .election("writing")
        .stand(
            new ElectionListener() {
              @Override
              public void onElected(HeldLock leadership) {
                heard.add("leads");
                while (true) {
                  client.put("progress", "1");
                }
              }

              @Override
              public void onLost() {
                heard.add("lost");
              }
            });
    for (int i = 0; i < 3; i++) {
      hears("leads");
      other.delete(Delete.of(KeyRange.prefix("quorate/election/")));
      hears("lost");
    }
  }

  @Test
  void electionInAMissingGroupSaysWhy() throws Exception {
    var election = client.inGroup("missing").election("e");
    election.observe(leader -> {}, failure -> heard.add(String.valueOf(failure.getMessage())));
    election.stand(
        new ElectionListener() {
          @Override
          public void onElected(HeldLock leadership) {}

          @Override
          public void onFailure(QuorateException failure) {
            heard.add(String.valueOf(failure.getMessage()));
          }
        });
    hears("no group \"missing\"", "no group \"missing\"");
  }

  @Test
  void interruptedThreadLocksAndReleases() throws Exception {
    var lock = client.lock("interrupted");
    assertThat(client.lock("long").tryAcquire(Duration.ofMillis(Long.MAX_VALUE))).isPresent();
    Thread.currentThread().interrupt();
    assertThat(lock.tryLock()).isTrue();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    lock.unlock();
    client.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(other.locks()).isEmpty();
  }

  @Test
  void interruptedLockKeepsItsPlace() throws Exception {
    var held = other.lock("order").acquire();
    var threads = new ArrayList<Thread>();
    for (var name : List.of("first", "second")) {
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                var lock = client.lock("order");
                lock.lock();
                heard.add(name);
                lock.unlock();
              }));
      awaitWaiters(threads.size());
    }
    threads.getFirst().interrupt();
    awaitParked(threads.getFirst());
    held.close();
    hears("first", "second");
  }

  @Test
  void threadDoesNotWaitForItself() {
    client.lock("nested").lock();
    assertThat(client.lock("nested").tryLock()).isFalse();
    assertThatThrownBy(client.lock("nested")::lock).hasMessageContaining("use the same object");
  }

  @Test
  void closeEndsTheWaitForAnotherThread() throws Exception {
    var lock = client.lock("local");
    lock.lock();
    var waiting = new FutureTask<>(lock::lock, "locked");
    awaitParked(Thread.ofPlatform().start(waiting));
    client.close();
    assertThatThrownBy(waiting::get).hasMessageContaining("the client is closed");
    assertThatThrownBy(() -> lock.guarded().get("a")).isInstanceOf(QuorateException.LockLost.class);
  }

  @Test
  void blockedListenerDelaysNeitherTheLossNorOtherWork() throws Exception {
    var unblocked = new CompletableFuture<String>();
    client
        .lock(
            "short",
            Duration.ofSeconds(3),
            new LockListener() {
              @Override
              public void onDoubt() {
                heard.add("doubt");
                unblocked.join();
              }

              @Override
              public void onLost() {
                heard.add("lost");
              }
            })
        .acquire();
    cluster.stop(1);
    try {
      hears("doubt", "lost");
      assertThatThrownBy(() -> client.put("a", "1"))
          .isInstanceOf(QuorateException.Refused.class)
          .hasCauseInstanceOf(IOException.class);
    } finally {
      cluster.restart(1);
    }
    client.put("a", "1");
    unblocked.complete("");
  }

  @Test
  void watchWhoseListenerThrowsEnds() throws Exception {
    client.watch(
        Watch.of(KeyRange.single("limit")),
        new WatchListener() {
          @Override
          public void onEvents(List<Event> events) {
            throw new NumberFormatException("expected by the test");
          }

          @Override
          public void onEnd(QuorateException failure) {
            heard.add(String.valueOf(failure.getCause()));
          }
        });
    other.put("limit", "ten");
    hears("NumberFormatException");
  }

  @Test
  void watchHasBegunWhenTheCallReturns() throws Exception {
    other.get("a");
    for (int i = 0; i < 10; i++) {
      try (var fresh = QuorateClient.connect("127.0.0.1:1, " + cluster.addresses().getFirst())) {
        fresh.watch(
            KeyRange.prefix("config/"), event -> heard.add(event.keyValue().value().toString()));
        other.put("config/color", "green");
        hears("green");
      }
    }
  }

  @Test
  void asynchronousWritesNeedNoThreadEach() {
    var threads = ManagementFactory.getThreadMXBean();
    long before = threads.getTotalStartedThreadCount();
    var async = client.writingOnce().within(PATIENCE).async();
    IntStream.range(0, 1_000)
        .mapToObj(i -> async.put("async", "1"))
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(threads.getTotalStartedThreadCount() - before).isLessThan(100);
    assertThat(
            async.get("a").thenApply(found -> client.get("async").orElseThrow().version()).join())
        .isEqualTo(1_000);
  }

  @Test
  void guardOffersTheCallsOfAClient() throws Exception {
    KeyValues guarded = client.lock("guard").acquire().guarded();
    var create = guarded.txn().when(Comparison.absent("job")).then(Put.of("job", "new"));
    long revision = create.commit().revision();
    var read = client.get("job").orElseThrow();
    assertThat(read.modRevision()).isEqualTo(revision);
    assertThat(create.commit().succeeded()).isFalse();
    assertThat(client.txn().when(Comparison.unchanged(read)).commit().succeeded()).isTrue();
    assertThat(guarded.delete("job")).isTrue();
    assertThat(client.txn().when(Comparison.unchanged(read)).commit().succeeded()).isFalse();
  }

  @Test
  void borrowedClientCannotBeClosed() {
    client.borrowed().writingOnce().close();
    assertThat(client.leases().grant(Duration.ofMillis(4_500)).seconds()).isEqualTo(5);
  }

  @Test
  void listenerOfAClosedClientLearnsWhy() throws Exception {
    client.close();
    client
        .election("e")
        .observe(leader -> {}, failure -> heard.add(String.valueOf(failure.getMessage())));
    hears("the client is closed");
  }
}
