package io.quorate.client.shell;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Runs callbacks of the program, which may block. A callback never waits for another one. A
/// further thread is woken only once the previously woken thread has taken its first callback, so a
/// burst of short callbacks needs few threads.
public final class CallbackThreads implements Executor {
  private final ExecutorService pool =
      Executors.newCachedThreadPool(work -> thread(work, "quorate-client-call"));
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean isWaking;

  /// Returns a daemon thread that is not started yet.
  public static Thread thread(Runnable work, String name) {
    var thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  /// Runs a callback. What it throws goes to the thread's handler of uncaught exceptions.
  public static void runGuarded(Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException | Error e) {
      report(e);
    }
  }

  public static void report(Throwable e) {
    var thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
  }

  @Override
  public synchronized void execute(Runnable callback) {
    waiting.addLast(callback);
    wakeThread();
  }

  private void wakeThread() {
    if (!isWaking && !waiting.isEmpty()) {
      isWaking = true;
      if (pool.isShutdown()) {
        thread(this::work, "quorate-client-call").start();
      } else {
        pool.execute(this::work);
      }
    }
  }

  private void work() {
    for (var callback = take(true); callback != null; callback = take(false)) {
      runGuarded(callback);
      Thread.interrupted(); // clears an interrupt that was meant for this callback
    }
  }

  private synchronized @Nullable Runnable take(boolean wasWoken) {
    isWaking &= !wasWoken;
    var callback = waiting.pollFirst();
    wakeThread();
    return callback;
  }

  /// Ends the idle threads. Callbacks are still run after this call, so that every future gets
  /// completed.
  public synchronized void close() {
    pool.shutdown();
  }
}
