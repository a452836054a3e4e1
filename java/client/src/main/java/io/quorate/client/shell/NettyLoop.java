package io.quorate.client.shell;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.client.core.Loop;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The event loop of a client. One thread runs both the client's core and its sockets, so that a
/// call needs no hand-off between threads.
public final class NettyLoop implements Loop, Executor {
  private final Set<Thread> started = ConcurrentHashMap.newKeySet();
  private final ThreadFactory threads = new DefaultThreadFactory("quorate-client", true);

  /// The loop has no group, because a group reports its end through a further thread of Netty,
  /// which would outlive the client.
  private final EventLoop thread =
      new SingleThreadIoEventLoop(null, (ThreadFactory) this::newThread, NioIoHandler.newFactory());

  private final long origin = System.nanoTime();
  private final Consumer<Throwable> onCrash;

  /// Creates the event loop of a client.
  ///
  /// @param onCrash is called on the loop with any exception that an action throws
  public NettyLoop(Consumer<Throwable> onCrash) {
    this.onCrash = onCrash;
  }

  private Thread newThread(Runnable work) {
    var created = threads.newThread(work);
    started.add(created);
    return created;
  }

  EventLoop thread() {
    return thread;
  }

  @Override
  public long nanos() {
    return System.nanoTime() - origin;
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long random(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }

  @Override
  public Timer after(long nanos, Runnable action) {
    var scheduled = thread.schedule(() -> run(action), nanos, TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  /// Queues an action for the loop. The action is dropped if the loop has stopped.
  @Override
  public void execute(Runnable action) {
    offer(action);
  }

  /// Queues an action for the loop.
  ///
  /// @return false if the loop has stopped
  public boolean offer(Runnable action) {
    try {
      thread.execute(() -> run(action));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) {
      onCrash.accept(e);
    }
  }

  /// Stops the loop, and waits until its thread has ended.
  public void stop() {
    var unused = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    CallbackThreads.awaitEnd(started);
  }
}
