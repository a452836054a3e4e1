package io.quorate.server.rpc;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// One thread that exists only while it is in use. After a shutdown, it drops new tasks.
public final class OnDemandThread extends ThreadPoolExecutor {
  /// Creates the executor, whose thread starts with the first task.
  ///
  /// @param idle the thread ends after this time without a task
  public OnDemandThread(String name, Duration idle) {
    super(
        0,
        1,
        idle.toMillis(),
        TimeUnit.MILLISECONDS,
        new LinkedBlockingQueue<>(),
        task -> Thread.ofPlatform().name(name).daemon().unstarted(task),
        new DiscardPolicy());
  }
}
