package io.quorate.bench.report;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;

/// Records the time that the JIT compilers of this JVM take while rows are measured. That CPU time
/// is lost to the servers, because this JVM generates the load on the same cores.
public final class CompileTime {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int IDLE_MILLIS = 10;

  private long compileMillis;
  private long rowNanos;

  /// Returns the total time that the JIT compilers have taken. It is elapsed time, so it includes
  /// their waits for a core.
  private static long totalMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }

  /// Waits until the compilers have worked off their queues, or the time is over.
  public static void awaitIdle(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    long before;
    do {
      before = totalMillis();
      Thread.sleep(POLL);
    } while (totalMillis() - before > IDLE_MILLIS && System.nanoTime() < end);
  }

  <T> T during(Callable<T> row) throws Exception {
    long before = totalMillis();
    long start = System.nanoTime();
    var result = row.call();
    compileMillis += totalMillis() - before;
    rowNanos += System.nanoTime() - start;
    return result;
  }

  /// Returns a line about the compile time for the report, or an empty string if no row was
  /// measured.
  public String summary() {
    if (rowNanos == 0) {
      return "";
    }
    return String.format(
        Locale.ROOT,
        "%nThe generator compiled for %.1f s during the %.0f s of rows in objects and clients,"
            + " and for %.1f s outside of them.%n",
        compileMillis / 1e3,
        rowNanos / 1e9,
        (totalMillis() - compileMillis) / 1e3);
  }
}
