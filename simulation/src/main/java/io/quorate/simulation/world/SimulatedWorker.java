package io.quorate.simulation.world;

import io.quorate.replica.ports.Worker;
import java.util.function.LongSupplier;

/// A worker whose tasks run as separate events, one at a time, with delays before each task and
/// before its result.
public final class SimulatedWorker implements Worker {
  /// Runs a callback later, unless the node has ended.
  interface Later {
    void at(long time, Runnable action);
  }

  private final LongSupplier now;
  private final LongSupplier duration;
  private final Later offLoop;
  private final Later onLoop;
  private long free;
  private long handedOver;

  /// Creates an idle worker.
  ///
  /// @param now the true time
  /// @param duration draws the duration of a task in nanoseconds
  SimulatedWorker(LongSupplier now, LongSupplier duration, Later offLoop, Later onLoop) {
    this.now = now;
    this.duration = duration;
    this.offLoop = offLoop;
    this.onLoop = onLoop;
  }

  /// Makes the worker hang, so that new tasks do not end before the given time.
  public void hangUntil(long time) {
    free = Math.max(free, time);
  }

  @Override
  public void run(Runnable task, Runnable then) {
    long done = Math.max(now.getAsLong(), free) + duration.getAsLong();
    free = done;
    offLoop.at(
        done,
        () -> {
          task.run();
          // The result is delivered with a further delay, so that other events can happen between a
          // task and its result.
          handedOver = Math.max(handedOver, done + duration.getAsLong() / 2);
          onLoop.at(handedOver, then);
        });
  }
}
