package io.quorate.server;

import io.quorate.replica.ports.Worker;
import io.quorate.server.disk.DiskThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// A worker with its own thread.
final class ThreadWorker implements Worker {
  /// The pause after a low-priority task of [#runGently], as a multiple of the task's duration.
  private static final int REST = 4;

  /// How long the worker counts as busy after a task of normal priority, that is, one not submitted
  /// with [#runGently].
  private static final long BUSY_NANOS = 500_000_000L;

  private final DiskThread thread;
  private final Executor loop;

  private boolean hasOtherWork;
  private long busyAt = System.nanoTime() - BUSY_NANOS;
  private volatile long restEnd = System.nanoTime();

  /// Creates a worker that runs its tasks on the given thread.
  ///
  /// @param loop runs the callback of a task on the node loop, and then schedules a run of the node
  ThreadWorker(DiskThread thread, Executor loop) {
    this.thread = thread;
    this.loop = loop;
  }

  @Override
  public void run(Runnable task, Runnable then) {
    hasOtherWork = true;
    submit(task, then);
  }

  /// Runs a task of low priority. Such tasks take a fifth of the worker's time while it has other
  /// tasks, and all of it otherwise.
  @Override
  public void runGently(Runnable task, Runnable then) {
    long now = System.nanoTime();
    busyAt = hasOtherWork ? now : busyAt;
    hasOtherWork = false;
    long delay = now - busyAt < BUSY_NANOS ? restEnd - now : 0;
    Runnable timed =
        () -> {
          long start = System.nanoTime();
          task.run();
          long end = System.nanoTime();
          restEnd = end + Math.min(REST * (end - start), BUSY_NANOS);
        };
    if (delay > 0) {
      CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(() -> submit(timed, then));
    } else {
      submit(timed, then);
    }
  }

  private void submit(Runnable task, Runnable then) {
    thread.run(() -> {
      task.run();
      loop.execute(then);
    });
  }
}
