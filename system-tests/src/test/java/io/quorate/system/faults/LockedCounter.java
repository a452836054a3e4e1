package io.quorate.system.faults;

import static io.quorate.test.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.system.Cluster;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

/// Two clients increase a counter under a lock. If both held it, or if a write were lost, they
/// would write the same number twice.
final class LockedCounter implements AutoCloseable {
  private static final String KEY = "counter";
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Cluster cluster;
  private final String group;
  private final Queue<Long> written = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean over;

  LockedCounter(Cluster cluster, String group) {
    this.cluster = cluster;
    this.group = group;
    threads.execute(this::count);
    threads.execute(this::count);
  }

  private void count() {
    try (var client = cluster.connect()) {
      var inGroup = client.inGroup(group);
      while (!over) {
        try (var held = inGroup.lock("lock").acquire()) {
          long next = read(inGroup) + 1;
          held.guarded().put(KEY, Long.toString(next));
          written.add(next);
        } catch (QuorateException e) {
          // It is unknown whether the number was written.
        } catch (InterruptedException e) {
          return;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private static long read(QuorateClient client) {
    return client.get(KEY).map(found -> Long.parseLong(found.value().toString())).orElse(0L);
  }

  void awaitProgress() {
    int before = written.size();
    Awaitility.await("the lock is taken")
        .atMost(PATIENCE.multipliedBy(2))
        .until(() -> written.size() > before + 2);
  }

  /// Ends the counting, and checks it.
  void judge() {
    over = true;
    threads.close();
    assertThat(written).doesNotHaveDuplicates();
    try (var client = cluster.connect()) {
      long last = read(client.inGroup(group));
      assertThat(written).allMatch(number -> number <= last);
    }
  }

  @Override
  public void close() {
    over = true;
    threads.shutdownNow();
    threads.close();
  }
}
