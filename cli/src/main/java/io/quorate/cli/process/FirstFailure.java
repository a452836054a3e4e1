package io.quorate.cli.process;

import io.quorate.server.LostFileException;
import io.quorate.server.Server;
import io.quorate.store.storage.engine.EngineException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the first fatal error of a node, and lets the process end.
public final class FirstFailure {
  private static final Logger LOG = LoggerFactory.getLogger(FirstFailure.class);
  private static final int FAILED = 1;

  private final CountDownLatch end;
  private final AtomicBoolean failed = new AtomicBoolean();

  public FirstFailure(CountDownLatch end) {
    this.end = end;
  }

  /// Returns the handler for the fatal errors of the node with this name.
  public Consumer<Throwable> of(String node) {
    return failure -> {
      if (failed.compareAndSet(false, true)) {
        LOG.error("this node stops: {}", explain(node, failure), failure);
        end.countDown();
      }
    };
  }

  static String explain(String node, Throwable failure) {
    if (failure instanceof LostFileException) {
      return String.valueOf(failure.getMessage());
    }
    var text = failure.getMessage() + "; acknowledged writes are safe";
    return failure instanceof EngineException engine && engine.isDamage()
        ? text + "; a restart does not repair the damage; " + Server.afterDamage(node)
        : text;
  }

  /// Halts the process. Shutdown hooks are skipped, because the node may no longer react.
  public int exit() {
    Logging.stop();
    Runtime.getRuntime().halt(FAILED);
    return FAILED;
  }
}
