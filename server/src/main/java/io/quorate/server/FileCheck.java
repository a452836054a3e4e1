package io.quorate.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Stops a node whose files were deleted or moved while it runs. Otherwise the node would go on
/// acknowledging writes that its next start cannot find.
final class FileCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread thread;

  /// Creates the periodic check for lost files.
  ///
  /// @param findLost returns a file that was deleted or moved, if any. It may block. If it throws,
  ///   the node stops too
  /// @param failed called if the node must stop
  FileCheck(String nodeName, Supplier<Optional<Path>> findLost, Consumer<Throwable> failed) {
    Runnable check =
        () -> {
          try {
            var lost = awaitLoss(findLost);
            if (lost.isPresent() && ended.getCount() > 0) {
              failed.accept(new LostFileException(lost.get(), nodeName));
            }
          } catch (InterruptedException | RuntimeException e) {
            failed.accept(e);
          }
        };
    thread = Thread.ofPlatform().name("quorate-file-check").daemon().unstarted(check);
  }

  private Optional<Path> awaitLoss(Supplier<Optional<Path>> findLost) throws InterruptedException {
    Optional<Path> lost = Optional.empty();
    while (lost.isEmpty() && !ended.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
      lost = findLost.get();
    }
    return lost;
  }

  void start() {
    thread.start();
  }

  /// Stops the checks. It waits briefly for a check that is under way, because a check keeps a
  /// storage engine open.
  void stop() throws InterruptedException {
    ended.countDown();
    if (thread.isAlive() && !thread.equals(Thread.currentThread())) {
      thread.join(INTERVAL);
    }
  }
}
