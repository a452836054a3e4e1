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
  /// Ends the names of the rows with the CPU time of all nodes.
  static final String CPU = ": CPU \u00b5s each";

  /// More major page faults than this may have slowed a row.
  private static final long MAX_FAULTS = 100;

  /// What a row shows of a result. The label ends the row's name.
  public enum Unit {
    RATE("per second"),
    /// The median of a repeated step.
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

  /// Adds a row for each unit, if one of them is selected.
  ///
  /// @param measurement its count divides the CPU time; with a count of 0, that is not reported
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
