package io.quorate.replica.ports;

/// Port that runs work which would block the node's loop: storage writes, flushes, long reads.
///
/// Tasks of one worker run in the order in which they were given, one at a time. In the simulator
/// each is an event of its own.
public interface Worker {
  /// Runs `task` outside the loop, then `then` in the loop. Neither runs within this call. An
  /// exception in a task stops the node.
  void run(Runnable task, Runnable then);

  /// Runs a step of long work that no request waits for, and then `then` in the loop. A busy worker
  /// may delay the step, and run later tasks first.
  default void runGently(Runnable task, Runnable then) {
    run(task, then);
  }

  /// Yields to other tasks. A long task calls this between its steps, while it holds no lock. A
  /// worker that is made for long tasks then runs a step of each other task, and any other worker
  /// does nothing.
  ///
  /// @param heldBytes the most memory that the task has held so far
  default void endStep(long heldBytes) {}
}
