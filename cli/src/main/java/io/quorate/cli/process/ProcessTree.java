package io.quorate.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A child process with all its descendants, including those whose parents have ended. A JVM can
/// have only one such tree at a time, because it cannot determine which tree an orphaned process
/// came from.
final class ProcessTree extends Job {

  private static final Duration REAP_INTERVAL = Duration.ofSeconds(1);

  /// The descendants that do not belong to the job: the [Watchdog], and processes that the shell
  /// started before it became this JVM, such as `tee` in `> >(tee log)`.
  private final List<ProcessHandle> inherited = ProcessHandle.current().descendants().toList();

  private final Subreaper subreaper;
  private final Process root;

  ProcessTree(ProcessBuilder command, Subreaper subreaper) throws IOException {
    this.subreaper = subreaper;
    root = command.start();
  }

  /// Waits for the child process, but not for its descendants, and returns its exit code.
  int awaitRoot() throws InterruptedException {
    while (!root.waitFor(REAP_INTERVAL)) {
      reapOrphans();
    }
    return root.exitValue();
  }

  private Stream<ProcessHandle> children() {
    return ProcessHandle.current().children().filter(child -> !inherited.contains(child));
  }

  private void reapOrphans() {
    children().filter(child -> !child.equals(root.toHandle())).forEach(subreaper::reap);
  }

  @Override
  List<ProcessHandle> running() {
    reapOrphans();
    return children().flatMap(Job::withDescendants).toList();
  }
}
