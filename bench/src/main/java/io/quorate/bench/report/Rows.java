package io.quorate.bench.report;

import io.quorate.bench.load.Result;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Usage;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/// Measures the selected rows of one cluster in one column, with the CPU time of its nodes.
public final class Rows {
  /// The suffix of the names of the rows that show the CPU time of all nodes per request.
  static final String CPU = ": CPU \u00b5s each";

  /// The number of major page faults above which paging may have slowed the measurement of a row.
  private static final long MAX_FAULTS = 100;

  /// The figure of a result that a row shows. The unit's label is the end of the row's name.
  public enum Unit {
    RATE("per second"),
    /// The median duration of a repeated step, in milliseconds.
    MILLIS("ms"),
    P50("p50 ms"),
    P99("p99 ms");

    final String label;

    Unit(String label) {
      this.label = label;
    }

    private double of(Result result) {
      return switch (this) {
        case RATE -> result.perSecond();
        case MILLIS, P50 -> result.p50() / 1e3;
        case P99 -> result.p99() / 1e3;
      };
    }
  }

  private final Table table;
  private final Product system;
  private final long[] pids;
  private final Pattern selection;
  private final CompileTime compileTime;

  /// Prepares the measurements of one running cluster.
  ///
  /// @param selection selects the rows whose names contain a match
  public Rows(
      Table table, Product system, long[] pids, Pattern selection, CompileTime compileTime) {
    this.table = table;
    this.system = system;
    this.pids = pids.clone();
    this.selection = selection;
    this.compileTime = compileTime;
  }

  public boolean isSelected(String name, Unit... units) {
    return Arrays.stream(units).anyMatch(unit -> selection.matcher(row(name, unit)).find());
  }

  private static String row(String name, Unit unit) {
    return name + ": " + unit.label;
  }

  /// Runs a measurement and adds a row for each unit, provided that at least one of these rows is
  /// selected.
  ///
  /// @param measurement the measurement to run. The CPU time is divided by its result's count, and
  ///   is not reported if that count is 0
  public void measure(String name, Callable<Result> measurement, Unit... units) throws Exception {
    if (!isSelected(name, units)) {
      return;
    }
    var before = Usage.of(pids);
    var result = compileTime.during(measurement);
    var after = Usage.of(pids);
    double used = (double) (after.cpuMicros() - before.cpuMicros());
    for (var unit : units) {
      table.report(row(name, unit), system, unit.of(result));
    }
    long faults = after.majorFaults() - before.majorFaults();
    if (faults > MAX_FAULTS) {
      System.err.printf(
          "  the servers waited %s times for mapped pages that the kernel had evicted%n", faults);
    }
    if (result.count() > 0) {
      table.add(name + CPU, system, used / result.count());
    }
  }

  public void measureMemory() throws IOException {
    var row = "memory of three nodes: MB";
    if (selection.matcher(row).find()) {
      table.report(row, system, Usage.of(pids).residentBytes() / 1e6);
    }
  }
}
