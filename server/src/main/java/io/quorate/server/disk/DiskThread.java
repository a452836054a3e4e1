package io.quorate.server.disk;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A thread that runs tasks in order and is never interrupted. An exception in a task ends the
/// node.
public final class DiskThread {
  private final ExecutorService executor;
  private final Consumer<Throwable> failed;
  private volatile boolean abandoned;

  public DiskThread(String name, Consumer<Throwable> failed) {
    this(
        Executors.newSingleThreadExecutor(task -> {
          var thread = new Thread(task, "quorate-" + name);
          thread.setDaemon(true);
          return thread;
        }),
        failed);
  }

  private DiskThread(ExecutorService executor, Consumer<Throwable> failed) {
    this.executor = executor;
    this.failed = failed;
  }

  /// Creates a `DiskThread` that runs each task on its own virtual thread, so the tasks do not run
  /// in order.
  public static DiskThread perTask(String name, Consumer<Throwable> failed) {
    var threads = Thread.ofVirtual().name("quorate-" + name).factory();
    return new DiskThread(Executors.newThreadPerTaskExecutor(threads), failed);
  }

  public void run(Runnable task) {
    try {
      executor.execute(() -> {
        try {
          task.run();
        } catch (Throwable e) {
          if (!abandoned) {
            failed.accept(e);
          }
        }
      });
    } catch (RejectedExecutionException e) {
      // The node has stopped, so the result is not needed.
    }
  }

  /// Stops reporting failures of tasks, because none of their results is needed from now on.
  public void abandon() {
    abandoned = true;
  }

  /// Accepts no more tasks and waits briefly for the submitted ones. The callbacks of unfinished
  /// tasks are not called.
  ///
  /// @return whether all tasks have finished
  public boolean finishWithin(long millis) throws InterruptedException {
    executor.shutdown();
    abandoned = !executor.awaitTermination(millis, TimeUnit.MILLISECONDS);
    return !abandoned;
  }

  /// Finishes the submitted tasks and accepts no more.
  public void finish() {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(30, TimeUnit.SECONDS)) {
        failed.accept(new IllegalStateException("the disk did not finish within 30 s"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
