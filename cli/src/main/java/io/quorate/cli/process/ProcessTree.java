package io.quorate.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A child process with all its descendants, including those whose parents have ended. A JVM can
/// have only one such tree at a time, because it cannot determine which tree an orphaned process
/// came from.
final class ProcessTree extends Job {

  private static final Duration REAP_INTERVAL = Duration.ofSeconds(1);

  private final Subreaper subreaper;
  private final WatchdogLink watchdog;
  private final ProcessHandle root;

  ProcessTree(
      List<String> command,
      Map<String, String> environment,
      Subreaper subreaper,
      WatchdogLink watchdog)
      throws IOException {
    this.subreaper = subreaper;
    this.watchdog = watchdog;
    root = Spawn.start(command, environment);
  }

  /// Waits for the child process, but not for its descendants, and returns its exit code.
  int awaitRoot() throws InterruptedException {
    var ended = new CountDownLatch(1);
    var _ = root.onExit().thenRun(ended::countDown);
    while (!ended.await(REAP_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
      reapOrphans();
    }
    return subreaper.reap(root).orElseThrow();
  }

  private Stream<ProcessHandle> children() {
    return ProcessHandle.current().children().filter(watchdog::isOfJob);
  }

  private void reapOrphans() {
    children().filter(child -> !child.equals(root)).forEach(subreaper::reap);
  }

  @Override
  List<ProcessHandle> running() {
    reapOrphans();
    return children().flatMap(Job::withDescendants).toList();
  }
}
