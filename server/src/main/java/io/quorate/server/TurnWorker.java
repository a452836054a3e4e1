package io.quorate.server;

import io.quorate.replica.ports.Worker;
import io.quorate.server.disk.DiskThread;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A worker whose tasks take turns, one [step][Worker#endStep] each. Only one of them runs at a
/// time. Each task has a thread of its own, which holds its state while it waits.
///
/// Tasks that wait keep their memory. The task that holds the most memory may always continue, and
/// the other tasks only while they together hold less than a limit.
final class TurnWorker implements Worker {
  /// A task counts as small if it holds less than the memory limit divided by this number. For a
  /// small task, the limit is 50 % higher, so that large tasks cannot stop small ones.
  private static final int SMALL_PART = 16;

  private final DiskThread threads;
  private final Executor loop;
  private final long limitBytes;
  private final ReentrantLock turn = new ReentrantLock(/* fair= */ true);
  private final Condition taskEnded = turn.newCondition();
  private final Map<Thread, Long> held = new HashMap<>();

  /// Creates a worker whose tasks take turns within a memory limit.
  ///
  /// @param threads provides a thread for each task
  /// @param loop runs the callbacks of tasks
  TurnWorker(DiskThread threads, Executor loop, long limitBytes) {
    this.threads = threads;
    this.loop = loop;
    this.limitBytes = limitBytes;
  }

  @Override
  public void run(Runnable task, Runnable then) {
    threads.run(() -> {
      turn.lock();
      try {
        awaitMemory(0);
        task.run();
      } finally {
        held.remove(Thread.currentThread());
        taskEnded.signalAll();
        turn.unlock();
      }
      loop.execute(then);
    });
  }

  @Override
  @SuppressWarnings("LockNotBeforeTry") // `run` releases the lock when the task ends.
  public void endStep(long heldBytes) {
    held.put(Thread.currentThread(), heldBytes);
    turn.unlock();
    turn.lock();
    awaitMemory(heldBytes);
  }

  private void awaitMemory(long heldBytes) {
    while (!mayContinue(heldBytes)) {
      taskEnded.awaitUninterruptibly();
    }
  }

  private boolean mayContinue(long heldBytes) {
    var all = held.values().stream().mapToLong(Long::longValue).summaryStatistics();
    long limit = heldBytes < limitBytes / SMALL_PART ? limitBytes + limitBytes / 2 : limitBytes;
    return heldBytes >= all.getMax() || all.getSum() - all.getMax() < limit;
  }
}
