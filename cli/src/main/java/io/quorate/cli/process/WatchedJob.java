package io.quorate.cli.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A job as the [Watchdog] sees it. If the supervisor dies, the job's processes become orphans and
/// are no longer its descendants, so this class remembers them in advance. Processes that began
/// after the last scan are found by an environment variable that they have inherited.
final class WatchedJob extends Job {
  private final long supervisor;
  private final Set<Long> others;
  private final String mark;
  private List<ProcessHandle> known = List.of();

  /// Prepares to track the job of the supervisor with this process id.
  ///
  /// @param others children of the supervisor that do not belong to the job
  /// @param mark the environment variable that marks the job's processes, as `NAME=VALUE`
  WatchedJob(long supervisor, Set<Long> others, String mark) {
    this.supervisor = supervisor;
    this.others = others;
    this.mark = mark;
  }

  /// Records the processes that descend from the supervisor, or from a process that is already
  /// known to belong to the job.
  void remember() {
    var self = ProcessHandle.current();
    var children =
        self.parent().filter(parent -> parent.pid() == supervisor).stream()
            .flatMap(ProcessHandle::children)
            .filter(child -> !child.equals(self) && !others.contains(child.pid()));
    var alive = Stream.concat(children, known.stream().filter(ProcessHandle::isAlive)).toList();
    // Descendants are searched only for the processes whose parent is not in this set, because each
    // search reads all processes of the system.
    var all = Set.copyOf(alive);
    known =
        alive.stream()
            .distinct()
            .filter(each -> each.parent().filter(all::contains).isEmpty())
            .flatMap(Job::withDescendants)
            .distinct()
            .toList();
  }

  @Override
  List<ProcessHandle> running() {
    known =
        Stream.concat(known.stream(), ProcessHandle.allProcesses().filter(this::isMarked)).toList();
    remember();
    return known;
  }

  private boolean isMarked(ProcessHandle process) {
    try {
      var environment = Path.of("/proc", Long.toString(process.pid()), "environ");
      return Files.readString(environment, ISO_8859_1).contains(mark);
    } catch (IOException e) {
      return false; // the process has ended, or belongs to another user
    }
  }
}
