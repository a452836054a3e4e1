package io.quorate.replica.ports;

import static io.quorate.base.InvariantException.require;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A worker for a caller without a loop. Its tasks run in the caller's thread when the caller waits
/// for them.
public final class WorkQueue implements Worker {
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  @Override
  public void run(Runnable task, Runnable then) {
    waiting.add(task);
    waiting.add(then);
  }

  /// Runs all tasks, also those that they add.
  public void drain() {
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  /// Runs tasks until a condition holds. The condition may add tasks.
  public void runUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      require(!waiting.isEmpty(), "no task is left that could end the wait");
      drain();
    }
  }

  /// Starts an asynchronous operation, and runs the queued tasks until that operation has called
  /// its callback.
  public void await(Consumer<Runnable> step) {
    var isDone = new boolean[1];
    step.accept(() -> isDone[0] = true);
    runUntil(() -> isDone[0]);
  }

  /// Starts an asynchronous operation, runs the queued tasks until that operation has delivered its
  /// result, and returns the result.
  public <T> T result(Consumer<Consumer<T>> step) {
    var results = new ArrayList<T>();
    step.accept(results::add);
    runUntil(() -> !results.isEmpty());
    return results.getFirst();
  }
}
