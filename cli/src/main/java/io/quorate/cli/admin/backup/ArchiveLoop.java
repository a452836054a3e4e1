package io.quorate.cli.admin.backup;

import io.quorate.archive.write.Loop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread on which the archiver runs.
final class ArchiveLoop implements Loop {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRunCommand.class);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("quorate-backup").daemon().factory());
  private final CompletableFuture<Exception> end = new CompletableFuture<>();

  @Override
  public long now() {
    return System.currentTimeMillis();
  }

  @Override
  public long elapsed() {
    return Math.floorDiv(System.nanoTime(), 1_000_000);
  }

  /// Schedules an action on the archiver's thread. Any thread may call this method.
  @Override
  public void after(long millis, Runnable action) {
    var _ = thread.schedule(() -> run(action), millis, TimeUnit.MILLISECONDS);
  }

  private void run(Runnable action) {
    try {
      if (!end.isDone()) {
        action.run();
      }
    } catch (RuntimeException e) {
      end(e);
    } catch (Error e) {
      end(new IllegalStateException(e));
    }
  }

  /// Runs an action on the archiver's thread, and waits for it.
  void await(Runnable action) {
    CompletableFuture.runAsync(() -> run(action), thread).join();
  }

  @Override
  public void info(String line) {
    LOG.info("{}", line);
  }

  @Override
  public void warn(String line) {
    LOG.warn("{}", line);
  }

  @Override
  public void fail(String why) {
    end(new IOException(why)); // exit code 1, after which a supervisor starts the command again
  }

  /// Ends the loop, so that no further action runs.
  void end(Exception why) {
    end.complete(why);
  }

  /// Waits until the loop has ended because the command cannot continue, and returns the reason.
  Exception awaitEnd() {
    return end.join();
  }
}
