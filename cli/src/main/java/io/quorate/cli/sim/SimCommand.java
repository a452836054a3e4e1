package io.quorate.cli.sim;

import io.quorate.cli.options.BaseCommand;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Report;
import io.quorate.simulation.runs.Shrinking;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.world.Trace;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate sim`: simulates clusters with faults, and prints how to replay a seed that fails.
@Command(
    name = "sim",
    description = {
      "Simulates clusters with faults in virtual time, and checks every step.",
      "The same seed always gives the same run."
    },
    exitCodeList = {"0:no violation", "1:an invariant was violated", "2:wrong usage"})
public final class SimCommand extends BaseCommand {
  private static final int SHRINKING_RUNS = 300;

  @CommandLine.Mixin PlanOptions options = new PlanOptions();

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Number of seeds (default: ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  long seeds = 1000;

  @Option(
      names = "--from",
      paramLabel = "N",
      description = "The first of the seeds (default: a random one).")
  @Nullable Long from;

  @Option(names = "--seed", paramLabel = "N", description = "Run only this seed.")
  @Nullable Long seed;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of seeds to run in parallel (default: one per core).")
  int threads = Runtime.getRuntime().availableProcessors();

  @Option(names = "--trace", description = "Print a line per event. Needs --seed.")
  boolean trace;

  @Override
  public Integer call() throws InterruptedException {
    check();
    var out = spec.commandLine().getOut();
    var single = seed;
    if (single != null) {
      return runOne(options.plan(single), out);
    }
    long first = from != null ? from : RandomGenerator.getDefault().nextLong(1L << 40);
    var sweep = new SeedSweep(options::plan, first, seeds, threads);
    var failed = sweep.run(spec.commandLine().getErr());
    sweep.totals().print(out);
    if (failed == null) {
      out.printf(Locale.ROOT, "%d seeds from %d on, no violation%n", seeds, first);
      return 0;
    }
    describe(failed, out);
    return 1;
  }

  private void check() {
    options.check();
    if (seeds < 1 || threads < 1) {
      throw new IllegalArgumentException("--seeds and --threads must be at least 1");
    }
    if (seed == null && (trace || options.keep != null)) {
      throw new IllegalArgumentException("--trace and --keep need --seed");
    }
  }

  private int runOne(Plan plan, PrintWriter out) {
    var totals = new SimTotals();
    var report = Simulation.run(plan, trace ? Trace.to(out::println) : Trace.NONE);
    totals.add(report);
    totals.print(out);
    if (report.violation() == null) {
      out.printf("seed %s, no violation%n", plan.seed());
      return 0;
    }
    describe(report, out);
    return 1;
  }

  private void describe(Report failed, PrintWriter out) {
    var violation = failed.violation();
    if (violation == null) {
      return;
    }
    out.printf(
        Locale.ROOT,
        "%nseed %d violates %s at %.3f s: %s%n",
        failed.plan().seed(),
        violation.invariant(),
        violation.at() / 1e9,
        violation.what());
    out.println(violation.cluster().strip());
    if (violation.invariant().equals("stop")) {
      violation.cause().printStackTrace(out);
    }
    out.flush();
    var left = options.keep != null ? null : shrink(failed);
    if (left != null) {
      var all = Simulation.faults(failed.plan());
      out.printf("%n%s of its %s faults are enough to reproduce it:%n", left.size(), all.size());
      left.forEach(number -> out.printf(Locale.ROOT, "%5d %s%n", number, all.get(number)));
    }
    out.printf(
        "%nto replay it event by event:%n  %s sim %s --trace%n",
        System.getProperty("quorate.command", "quorate"), options.describe(failed.plan(), left));
  }

  private @Nullable List<Integer> shrink(Report failed) {
    spec.commandLine()
        .getErr()
        .printf(
            "%nLooking for the faults that cause it, in up to %s further runs. Ctrl-C stops"
                + " this.%n",
            SHRINKING_RUNS)
        .flush();
    return Shrinking.of(failed, SHRINKING_RUNS);
  }
}
