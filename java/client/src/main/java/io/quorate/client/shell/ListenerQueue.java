package io.quorate.client.shell;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Runs the calls of one listener one after another, on threads other than the client's loop.
public final class ListenerQueue {
  private final Executor threads;
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean isRunning;
  private volatile boolean isClosed;
  private volatile @Nullable Thread thread;

  public ListenerQueue(Executor threads) {
    this.threads = threads;
  }

  /// Queues a call of the listener. The call is dropped if the queue is closed before the call
  /// begins.
  public void call(Runnable listener) {
    afterCalls(() -> {
      if (!isClosed) {
        listener.run();
      }
    });
  }

  /// Runs an action after all listener calls that were queued so far have returned.
  public synchronized void afterCalls(Runnable action) {
    waiting.addLast(action);
    if (!isRunning) {
      isRunning = true;
      threads.execute(this::drain);
    }
  }

  private void drain() {
    for (var next = take(); next != null; next = take()) {
      CallbackThreads.runGuarded(next);
    }
  }

  private synchronized @Nullable Runnable take() {
    isRunning = !waiting.isEmpty();
    thread = isRunning ? Thread.currentThread() : null;
    return waiting.pollFirst();
  }

  /// Whether the calling thread is the one that runs the listener.
  public boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  public void close() {
    isClosed = true;
  }
}
