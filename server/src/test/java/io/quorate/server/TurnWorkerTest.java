package io.quorate.server;

import static io.quorate.test.Patience.PATIENCE_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.replica.ports.Worker;
import io.quorate.server.disk.DiskThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TurnWorkerTest {
  private static final long LIMIT = 1_600;

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<LongTask> tasks = new CopyOnWriteArrayList<>();
  private final Worker worker =
      new TurnWorker(DiskThread.perTask("test", failures::add), Runnable::run, LIMIT);

  /// A task that keeps taking steps until the test ends it.
  private final class LongTask {
    final AtomicInteger steps = new AtomicInteger();
    final CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
    volatile boolean isEnded;

    LongTask(Worker on, long heldBytes) throws Exception {
      tasks.add(this);
      on.run(
          () -> {
            hasBegun.complete(true);
            while (!isEnded) {
              on.endStep(heldBytes);
              steps.incrementAndGet();
            }
          },
          () -> {});
      hasBegun.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static CompletableFuture<Boolean> start(Worker on, int steps, long heldBytes) {
    var done = new CompletableFuture<Boolean>();
    on.run(
        () -> {
          for (int i = 0; i < steps; i++) {
            on.endStep(heldBytes);
          }
        },
        () -> done.complete(true));
    return done;
  }

  @AfterEach
  void endTasks() {
    tasks.forEach(task -> task.isEnded = true);
    assertThat(failures).isEmpty();
  }

  @Test
  void longPreparationsOfANodeDoNotHoldUpAnother() throws Exception {
    var preparer =
        new ReaderThreads(2, 16 << 20, Runnable::run, failures::add).readers().preparer();
    for (int group = 0; group < 10; group++) {
      new LongTask(preparer, 0);
    }
    assertThat(start(preparer, 100, 1 << 20).get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void largeTaskWaitsForMemoryWhileTheLargestAndSmallOnesContinue() throws Exception {
    var largest = new LongTask(worker, 3 * LIMIT);
    var large = new LongTask(worker, LIMIT);
    assertThat(start(worker, 100, 10).get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(largest.steps.get()).isGreaterThan(50);
    assertThat(large.steps.get()).isZero();

    large.isEnded = true;
    largest.isEnded = true;
    assertThat(start(worker, 100, LIMIT).get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }
}
