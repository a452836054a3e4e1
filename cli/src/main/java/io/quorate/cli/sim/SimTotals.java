package io.quorate.cli.sim;

import io.quorate.cli.output.Table;
import io.quorate.simulation.runs.Report;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The totals of many simulated runs.
final class SimTotals {
  private final long start = System.nanoTime();
  private final Map<String, Long> faults = new TreeMap<>();
  private final Map<String, Long> coverage = new TreeMap<>();

  private long seeds;
  private long events;
  private long nanos;
  private long faultCount;
  private long elections;
  private long starts;
  private long decided;
  private long answered;
  private long unknown;
  private long searched;
  private long undecided;

  synchronized void add(Report report) {
    seeds++;
    events += report.events();
    nanos += report.nanos();
    report
        .faults()
        .forEach((kind, count) -> {
          faults.merge(kind, (long) count, Long::sum);
          faultCount += count;
        });
    report.coverage().forEach((what, count) -> coverage.merge(what, (long) count, Long::sum));
    elections += report.elections();
    starts += report.starts();
    decided += report.decided();
    answered += report.calls().answered();
    unknown += report.calls().unknown();
    searched += report.calls().searched();
    undecided += report.calls().undecided();
  }

  private double seconds() {
    return (System.nanoTime() - start) / 1e9;
  }

  /// Describes the progress of all simulated runs in a single line.
  synchronized String line(long all) {
    double seconds = Math.max(seconds(), 0.001);
    return String.format(
        Locale.ROOT,
        "%,d of %,d seeds, %.1f/s; %.1f virtual hours; %,.0f events/s; %,d faults; %,d elections",
        seeds,
        all,
        seeds / seconds,
        nanos / 3.6e12,
        events / seconds,
        faultCount,
        elections);
  }

  synchronized void print(PrintWriter out) {
    double seconds = Math.max(seconds(), 0.001);
    var table = new Table("FAULT", "COUNT");
    faults.forEach(table::row);
    coverage.forEach((what, count) -> table.row("(" + what + ")", count));
    table.lines().forEach(out::println);
    out.printf(
        Locale.ROOT,
        "%n%,d events in %.1f s (%,.0f/s), %,.0f faults/s, %.1f virtual hours (%.0f days an"
            + " hour)%n",
        events,
        seconds,
        events / seconds,
        faultCount / seconds,
        nanos / 3.6e12,
        nanos / 1e9 / 24 / seconds);
    out.printf(
        Locale.ROOT,
        "%,d elections, %,d starts of nodes, %,d entries decided, %,d calls answered, %,d"
            + " without a known outcome%n",
        elections,
        starts,
        decided,
        answered,
        unknown);
    if (searched + undecided > 0) {
      out.printf(Locale.ROOT, "%,d keys linearizable, %,d undecided%n", searched, undecided);
    }
  }
}
