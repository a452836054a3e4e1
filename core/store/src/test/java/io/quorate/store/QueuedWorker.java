package io.quorate.store;

import io.quorate.replica.ports.Worker;
import java.util.ArrayDeque;

/// A worker that runs tasks and delivers results only on request of the test.
public final class QueuedWorker implements Worker {
  private record Task(Runnable work, Runnable then) {}

  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> results = new ArrayDeque<>();
  private final ArrayDeque<Task> delayed = new ArrayDeque<>();

  /// Whether tasks that are passed to `runGently` wait for [#release].
  public boolean delaysGentleTasks;

  @Override
  public void run(Runnable task, Runnable then) {
    tasks.addLast(new Task(task, then));
  }

  @Override
  public void runGently(Runnable task, Runnable then) {
    (delaysGentleTasks ? delayed : tasks).addLast(new Task(task, then));
  }

  /// Queues the next delayed task, if any.
  public boolean release() {
    return !delayed.isEmpty() && tasks.add(delayed.removeFirst());
  }

  /// Runs the next task, if any.
  public boolean work() {
    var task = tasks.pollFirst();
    if (task == null) {
      return false;
    }
    task.work.run();
    results.addLast(task.then);
    return true;
  }

  /// Delivers the next result, if any.
  public boolean handOver() {
    var then = results.pollFirst();
    if (then == null) {
      return false;
    }
    then.run();
    return true;
  }

  public boolean isIdle() {
    return tasks.isEmpty() && results.isEmpty();
  }
}
