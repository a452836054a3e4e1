package io.quorate.client;

import java.util.Arrays;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Waits, during the JVM's shutdown in a container, until no thread of the program can still work
/// under a lock. A container ends with its JVM and kills the [Releaser], so there the client must
/// release the locks itself before the JVM ends.
final class ContainerExit {
  static final String HOOK = "quorate-client-exit";

  /// A process id below this number shows that the JVM runs in a container, because Linux gives
  /// such ids only to the first processes of a machine or a container.
  private static final int RESERVED_PIDS = 300;

  /// The longest time to wait for the program's threads during the JVM's shutdown. A limit is
  /// needed because the JVM does not show whether a thread is a shutdown hook, so the client may be
  /// waiting for a thread that never ends.
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(5);

  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(20);

  /// Matches the classes of the JDK, the client and its libraries. By themselves, these classes do
  /// none of the application's work.
  private static final Pattern RUNTIME =
      Pattern.compile("(java|jdk|sun|com\\.sun|io\\.quorate\\.client|io\\.grpc|.*\\.netty)\\..*");

  /// The classes in which the thread of a library, such as a logger, waits for work.
  private static final Pattern IDLE = Pattern.compile("java\\..*Queue|sun\\.nio\\..*SelectorImpl");

  private ContainerExit() {}

  /// In a container, waits for a limited time until no thread of the program is working any more.
  /// Returns true if the JVM runs in a container, and the work has stopped while the program still
  /// holds locks.
  static boolean awaitLastJob(BooleanSupplier hasLocks) {
    long end = System.nanoTime() + PATIENCE;
    boolean wasQuiet = false;
    while (ProcessHandle.current().pid() < RESERVED_PIDS
        && System.nanoTime() - end < 0
        && hasLocks.getAsBoolean()) {
      var stacks = Thread.getAllStackTraces();
      if (stacks.keySet().stream().anyMatch(ContainerExit::servesVirtualThreads)) {
        return false; // virtual threads are not listed, so one of them may still be working
      }
      boolean isQuiet =
          stacks.entrySet().stream().noneMatch(e -> mayWork(e.getKey(), e.getValue()));
      // The threads must be idle in two consecutive samples, because the first sample may lack a
      // thread that was started while the stacks were read.
      if (isQuiet && wasQuiet) {
        return true;
      }
      wasQuiet = isQuiet;
      LockSupport.parkNanos(PAUSE);
    }
    return false;
  }

  private static boolean servesVirtualThreads(Thread thread) {
    return thread.getName().startsWith("VirtualThread-")
        || thread.getClass().getSimpleName().equals("CarrierThread");
  }

  /// Whether a stack frame shows an idle thread of a pool. Such a thread is no shutdown hook, even
  /// if it is not a daemon.
  private static boolean awaitsTask(StackTraceElement frame) {
    return frame.getClassName().equals(ThreadPoolExecutor.class.getName())
        && frame.getMethodName().equals("getTask");
  }

  private static boolean mayWork(Thread thread, StackTraceElement[] stack) {
    var classes = Arrays.stream(stack).map(StackTraceElement::getClassName).toList();
    if (classes.contains("java.lang.Shutdown")) {
      // the shutdown thread is still starting the hooks
      return thread.getState() == Thread.State.RUNNABLE;
    } else if (Arrays.stream(stack).anyMatch(ContainerExit::awaitsTask)) {
      return false;
    } else if (!thread.isDaemon()) {
      return !thread.getName().equals(HOOK);
    }
    return !classes.stream().allMatch(RUNTIME.asMatchPredicate())
        && classes.stream().noneMatch(IDLE.asMatchPredicate());
  }
}
