package io.quorate.spring;

import static io.quorate.test.Patience.PATIENCE;
import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/// The contracts of `LockRegistry` and `Lock`. Spring Integration publishes no test kit for them.
class LockRegistryTest extends Applications {
  private final QuorateClient client = cluster.connect();
  private final QuorateLockRegistry registry = new QuorateLockRegistry(client, PATIENCE);
  private final QuorateLockRegistry rival = new QuorateLockRegistry(other, PATIENCE);

  @AfterAll
  void closeClient() {
    client.close();
  }

  private boolean isFree(Object key) {
    boolean isTaken = rival.obtain(key).tryLock();
    if (isTaken) {
      rival.obtain(key).unlock();
    }
    return isTaken;
  }

  @Test
  void applicationHasTheRegistry() {
    var context = start(Plain.class, "quorate.lease=7s");
    var lock = context.getBean(LockRegistry.class).obtain("bean");
    lock.lock();
    try {
      assertThat(isFree("bean")).isFalse();
      assertThat(other.leases().list())
          .anyMatch(id -> other.leases().status(id, false).granted() == 7);
    } finally {
      lock.unlock();
    }
  }

  @Test
  void lockIsReentrantThroughEachObtainAndSurvivesGarbageCollection() {
    assertThat(registry.obtain(17).tryLock()).isTrue();
    var unused = new WeakReference<>(registry.obtain("unused"));
    soon()
        .until(() -> {
          System.gc();
          return unused.get() == null;
        });
    assertThat(registry.obtain("17").tryLock()).isTrue();
    registry.obtain(17L).unlock();
    assertThat(isFree(17)).isFalse();
    assertThat(isFree(18)).isTrue();
    registry.obtain(17).unlock();
    assertThat(isFree(17)).isTrue();
  }

  @Test
  void otherThreadCanNeitherLockNorUnlock() {
    var lock = registry.obtain("thread");
    assertThat(lock.tryLock()).isTrue();
    assertThat(CompletableFuture.supplyAsync(() -> registry.obtain("thread").tryLock()).join())
        .isFalse();
    assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::join)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    lock.unlock();
  }

  @Test
  void waitEndsWithItsTimeOrAnInterrupt() throws Throwable {
    CheckedCallable<String, RuntimeException> job = () -> "ran";
    assertThat(rival.obtain("wait").tryLock()).isTrue();
    assertThatThrownBy(() -> registry.executeLocked("wait", Duration.ofMillis(200), job))
        .isInstanceOf(TimeoutException.class);
    var waiting =
        new FutureTask<>(() -> {
          registry.obtain("wait").lockInterruptibly();
          return true;
        });
    var thread = new Thread(waiting);
    thread.start();
    soon().until(() -> other.locks().stream().anyMatch(each -> each.waiters() == 1));
    thread.interrupt();
    assertThatThrownBy(() -> waiting.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(InterruptedException.class);
    rival.obtain("wait").unlock();
    assertThat(registry.executeLocked("wait", job)).isEqualTo("ran");
    assertThat(isFree("wait")).isTrue();
  }

  @Test
  void lostLockGuardsNothingAndCanBeTakenAgain() {
    var lock = registry.obtain("lost");
    assertThat(lock.tryLock()).isTrue();
    other.locks().forEach(other::breakLock);
    assertThatThrownBy(() -> lock.guarded().put("a", "1"))
        .isInstanceOf(QuorateException.LockLost.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(QuorateException.LockLost.class);
    assertThat(registry.obtain("lost").tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void workThatOutlivesItsLockFailsAtEachDepth() {
    var lock = registry.obtain("outlived");
    lock.lock();
    var held = lock.held();
    CheckedRunnable<RuntimeException> work =
        () -> {
          other.locks().forEach(other::breakLock);
          await().atMost(PATIENCE).until(() -> !held.isHeld());
        };
    assertThatThrownBy(() -> registry.executeLocked("outlived", work))
        .isInstanceOf(QuorateException.LockLost.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(QuorateException.LockLost.class);
    assertThat(isFree("outlived")).isTrue();
  }

  @Test
  void shortWorkFailsIfItsLockWasBroken() {
    CheckedRunnable<RuntimeException> work = () -> other.locks().forEach(other::breakLock);
    assertThatThrownBy(() -> registry.executeLocked("short", work))
        .isInstanceOf(QuorateException.LockLost.class);
  }

  @Test
  void keyWithoutAStableTextIsRefused() {
    assertThatThrownBy(() -> registry.obtain(new Object()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("pass a text");
  }

  @Test
  void springsOwnLeaderInitiatorNoticesALostLock() {
    var first = initiator(registry);
    var second = initiator(rival);
    try {
      first.start();
      soon().until(() -> first.getContext().isLeader());
      second.start();
      soon().until(() -> other.locks().stream().anyMatch(each -> each.waiters() == 1));
      assertThat(second.getContext().isLeader()).isFalse();
      soon()
          .until(() -> {
            if (!second.getContext().isLeader()) {
              other.locks().stream().filter(each -> each.waiters() == 1).forEach(other::breakLock);
            }
            return second.getContext().isLeader() && !first.getContext().isLeader();
          });
    } finally {
      first.stop();
      second.stop();
    }
    soon().until(() -> other.locks().isEmpty());
  }

  private static LockRegistryLeaderInitiator initiator(QuorateLockRegistry locks) {
    var initiator = new LockRegistryLeaderInitiator(locks);
    initiator.setLeaderEventPublisher(new DefaultLeaderEventPublisher());
    return initiator;
  }
}
