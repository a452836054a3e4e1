package io.quorate.server.pacing;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;

/// An event loop in which neither the sockets nor the tasks can starve the other.
///
/// After it has read its sockets, it runs all tasks that wait. With only a time limit for tasks,
/// many busy connections would submit tasks faster than they run. The node's heartbeats would then
/// be late by seconds.
public final class BalancedLoop extends SingleThreadIoEventLoop {
  /// The time limit for running the tasks that other tasks submit. Netty's default is a second, so
  /// one client with many buffered requests would keep all other clients waiting that long.
  private static final long TASK_MILLIS = 2;

  public BalancedLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers) {
    super(
        parent,
        executor,
        handlers,
        Integer.MAX_VALUE,
        RejectedExecutionHandlers.reject(),
        TASK_MILLIS);
  }

  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    int waiting = pendingTasks();
    for (int i = 0; i < waiting; i++) {
      var task = pollTask();
      if (task != null) {
        safeExecute(task);
      }
    }
    return super.runAllTasks(timeoutNanos) || waiting > 0;
  }
}
