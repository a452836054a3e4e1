package io.quorate.cli.process;

import io.quorate.client.QuorateException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// Blocks a command that runs until a signal stops it, or until its stream ends.
public final class StopLatch {
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable QuorateException failure;

  public void stop() {
    stopped.countDown();
  }

  public void fail(QuorateException why) {
    failure = why;
    stopped.countDown();
  }

  /// Blocks until [#stop] or [#fail]. A signal ends the process with exit code 0.
  ///
  /// @return the exit code 0
  /// @throws QuorateException the reason given to [#fail]
  public int await() throws InterruptedException {
    return await(this::stop);
  }

  /// Blocks until [#stop] or [#fail] is called, or a signal ends the process.
  ///
  /// @param onSignal runs before a signal ends the process
  public int await(ShutdownHook.Action onSignal) throws InterruptedException {
    var hook = ShutdownHook.install(onSignal);
    stopped.await();
    hook.remove();
    var why = failure;
    if (why != null) {
      throw why;
    }
    return 0;
  }
}
