package io.quorate.server.pacing;

import io.netty.channel.SingleThreadEventLoop;

/// Lets a long job on an event loop pause, so that the loop can read its sockets.
public final class NextIteration {
  private NextIteration() {}

  /// Runs a task after the loop has read its sockets again. A task that another task submitted
  /// directly would run before the sockets are read.
  public static void run(SingleThreadEventLoop loop, Runnable task) {
    loop.executeAfterEventLoopIteration(() -> loop.execute(task));
  }
}
