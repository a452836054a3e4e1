package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.OptionalInt;

/// Makes this process the parent of its orphaned descendants, so that a process which turns itself
/// into a daemon remains a descendant of this one. See `PR_SET_CHILD_SUBREAPER` in prctl(2). Only
/// Linux offers this.
final class Subreaper {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;

  /// A shell reports the end by signal N as this number plus N.
  static final int SIGNAL_BASE = 128;

  private final MethodHandle waitpid =
      CLibrary.function("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));

  Subreaper() {
    if (System.getProperty("os.name").equals("Linux")) {
      var prctl =
          CLibrary.function(
              "prctl",
              FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG),
              Linker.Option.firstVariadicArg(1));
      try {
        prctl.invokeExact(PR_SET_CHILD_SUBREAPER, 1L);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call prctl", e);
      }
    }
  }

  /// Removes a child from the process table if it has ended.
  ///
  /// @return its exit code as a shell reports it; empty if it still runs
  OptionalInt reap(ProcessHandle child) {
    try (var arena = Arena.ofConfined()) {
      var result = arena.allocate(JAVA_INT);
      if (CLibrary.call(waitpid, (int) child.pid(), result, WNOHANG) <= 0) {
        return OptionalInt.empty();
      }
      int status = result.get(JAVA_INT, 0);
      int signal = status & 0x7f;
      return OptionalInt.of(signal == 0 ? (status >> 8) & 0xff : SIGNAL_BASE + signal);
    }
  }
}
