package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.util.OptionalInt;

/// Makes this process the parent of its orphaned descendants, so that a process which turns itself
/// into a daemon remains a descendant of this one. See `PR_SET_CHILD_SUBREAPER` in prctl(2). Only
/// Linux offers this.
final class Subreaper {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;

  /// A shell reports the end by signal N as this number plus N.
  static final int SIGNAL_BASE = 128;

  Subreaper() {
    if (System.getProperty("os.name").equals("Linux")) {
      CLibrary.call("prctl", PR_SET_CHILD_SUBREAPER, 1);
    }
  }

  /// Removes a child from the process table if it has ended.
  ///
  /// @return its exit code as a shell reports it; empty if it still runs
  OptionalInt reap(ProcessHandle child) {
    try (var arena = Arena.ofConfined()) {
      var result = arena.allocate(JAVA_INT);
      if ((int) CLibrary.call("waitpid", child.pid(), result.address(), WNOHANG) <= 0) {
        return OptionalInt.empty();
      }
      int status = result.get(JAVA_INT, 0);
      int signal = status & 0x7f;
      return OptionalInt.of(signal == 0 ? (status >> 8) & 0xff : SIGNAL_BASE + signal);
    }
  }
}
