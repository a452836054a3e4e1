package io.quorate.cli.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Makes this process the parent of its orphaned descendants, so that a process which turns itself
/// into a daemon remains a descendant of this one. See `PR_SET_CHILD_SUBREAPER` in prctl(2). Only
/// Linux offers this.
final class Subreaper {
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;

  private final MethodHandle waitpid =
      CLibrary.function("waitpid", FunctionDescriptor.ofVoid(JAVA_INT, ADDRESS, JAVA_INT));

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

  /// Removes an adopted process from the process table if it has ended.
  void reap(ProcessHandle orphan) {
    try {
      waitpid.invokeExact((int) orphan.pid(), MemorySegment.NULL, WNOHANG);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call waitpid", e);
    }
  }
}
