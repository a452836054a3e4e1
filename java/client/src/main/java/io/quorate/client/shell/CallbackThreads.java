package io.quorate.client.shell;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs callbacks of the program, which may block. A callback never waits for another one. A
/// further thread is woken only once the previously woken thread has taken its first callback, so a
/// burst of short callbacks needs few threads.
public final class CallbackThreads implements Executor {
  /// The longest wait for the end of threads, because a callback of the program may block.
  private static final Duration END_PATIENCE = Duration.ofSeconds(3);

  private final Set<Thread> created = ConcurrentHashMap.newKeySet();
  private final ExecutorService pool = Executors.newCachedThreadPool(this::newThread);
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean isWaking;

  /// Returns a daemon thread that is not started yet.
  public static Thread thread(Runnable work, String name) {
    var thread = new Thread(work, name);
    thread.setDaemon(true);
    return thread;
  }

  private Thread newThread(Runnable work) {
    created.removeIf(each -> each.getState() == Thread.State.TERMINATED);
    var thread = thread(work, "quorate-client-call");
    created.add(thread);
    return thread;
  }

  /// Waits briefly until threads other than the current one have ended, including those that are
  /// added meanwhile. An interrupt does not end the wait, and the interrupt flag stays set.
  static void awaitEnd(Collection<Thread> threads) {
    long end = System.nanoTime() + END_PATIENCE.toNanos();
    boolean isInterrupted = false;
    while (end - System.nanoTime() > 0) {
      var running =
          threads.stream()
              .filter(each -> each.isAlive() && !each.equals(Thread.currentThread()))
              .findAny();
      if (running.isEmpty()) {
        break;
      }
      try {
        TimeUnit.NANOSECONDS.timedJoin(running.get(), end - System.nanoTime());
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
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
        newThread(this::work).start();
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

  /// Ends the threads, and waits briefly for the callbacks that are still running. Later callbacks
  /// get a thread of their own, so that every future gets completed.
  public void close() {
    synchronized (this) {
      pool.shutdown();
    }
    awaitEnd(created);
  }
}
