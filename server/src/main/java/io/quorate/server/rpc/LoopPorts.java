package io.quorate.server.rpc;

import io.netty.util.concurrent.EventExecutor;
import io.quorate.base.accounts.AccountTree;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the clock, the timers and the log for the accounts of callers.
///
/// @param loop the node loop
/// @param node runs an action as an input of the node
public record LoopPorts(EventExecutor loop, Executor node) implements AccountTree.Ports {
  private static final Logger LOG = LoggerFactory.getLogger(LoopPorts.class);

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    if (!loop.isShuttingDown()) {
      loop.schedule(() -> node.execute(action), delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void log(String line) {
    LOG.warn("{}", line);
  }
}
