package io.quorate.cli.sim;

import io.quorate.cli.output.Terminal;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Report;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.world.Trace;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Simulates many seeds, one per thread at a time, until one fails or all are done. Shows the
/// progress on a terminal.
final class SeedSweep {
  private static final long REFRESH_MILLIS = 500;

  private final LongFunction<Plan> plans;
  private final long first;
  private final long count;
  private final int threads;
  private final SimTotals totals = new SimTotals();
  private final AtomicLong next = new AtomicLong();
  private final AtomicReference<@Nullable Report> failed = new AtomicReference<>();

  /// The exception that has ended a simulation run without a report, for example for lack of
  /// memory.
  private final AtomicReference<@Nullable RuntimeException> broken = new AtomicReference<>();

  SeedSweep(LongFunction<Plan> plans, long first, long count, int threads) {
    this.plans = plans;
    this.first = first;
    this.count = count;
    this.threads = threads;
  }

  SimTotals totals() {
    return totals;
  }

  /// Simulates the seeds until one fails or all are done.
  ///
  /// @return the report of the run that failed, or null
  /// @throws IllegalStateException if a seed could not be run
  @Nullable Report run(PrintWriter display) throws InterruptedException {
    var running = new ArrayList<Thread>();
    for (int i = 0; i < threads; i++) {
      running.add(Thread.ofPlatform().name("seeds-" + i).daemon().start(this::work));
    }
    boolean isInteractive = Terminal.isInteractive();
    for (var thread : running) {
      while (!thread.join(Duration.ofMillis(REFRESH_MILLIS))) {
        if (isInteractive) {
          display.print("\r\u001b[2K" + totals.line(count));
          display.flush();
        }
      }
    }
    if (isInteractive) {
      display.print("\r\u001b[2K");
      display.flush();
    }
    var unfinished = broken.get();
    if (unfinished != null && failed.get() == null) {
      throw unfinished;
    }
    return failed.get();
  }

  private void work() {
    while (failed.get() == null && broken.get() == null) {
      long number = next.getAndIncrement();
      if (number >= count) {
        return;
      }
      try {
        var report = Simulation.run(plans.apply(first + number), Trace.NONE);
        totals.add(report);
        if (report.violation() != null) {
          failed.compareAndSet(null, report);
        }
      } catch (RuntimeException | Error e) {
        var why = "seed %s could not be run: %s".formatted(first + number, e);
        broken.compareAndSet(null, new IllegalStateException(why, e));
      }
    }
  }
}
