package io.quorate.bench.report;

import io.quorate.simulation.experiment.Growth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The results of `GrowthCommand`.
public final class GrowthTable {
  public enum Series {
    AT_A_REPLICA("calls at a replica"),
    AT_ANY_NODE("calls at any node"),
    IDLE("no calls"),
    UNPLACED("without placement");

    final String label;

    Series(String label) {
      this.label = label;
    }
  }

  enum Count {
    MESSAGES("messages"),
    KILOBYTES("kB"),
    FLUSHES("flushes");

    final String label;

    Count(String label) {
      this.label = label;
    }

    private double of(Growth.Result result) {
      return switch (this) {
        case MESSAGES -> result.messages();
        case KILOBYTES -> result.bytes() / 1000;
        case FLUSHES -> result.flushes();
      };
    }
  }

  private record Run(Series series, int nodes, Growth.Result result) {}

  private final List<Run> runs = new ArrayList<>();

  public void add(Series series, int nodes, Growth.Result result) {
    runs.add(new Run(series, nodes, result));
  }

  List<Integer> sizes() {
    return runs.stream().map(Run::nodes).distinct().sorted().toList();
  }

  /// Returns the values of the measured quantity `count` for one series and cluster size, with one
  /// value for each seed. The list is empty if that size was not measured.
  List<Double> values(Count count, Series series, int nodes) {
    return runs.stream()
        .filter(run -> run.series == series && run.nodes == nodes)
        .map(run -> count.of(run.result))
        .toList();
  }

  public String markdown() {
    var text = new StringBuilder("| busiest node, per second |");
    sizes().forEach(nodes -> text.append(" %s nodes |".formatted(nodes)));
    text.append("\n| --- |").append(" ---: |".repeat(sizes().size())).append('\n');
    for (var count : Count.values()) {
      for (var series : Series.values()) {
        var cells = sizes().stream().map(nodes -> cell(values(count, series, nodes)));
        text.append("| %s, %s | ".formatted(count.label, series.label))
            .append(cells.collect(Collectors.joining(" | ", "", " |\n")));
      }
    }
    return text.toString();
  }

  /// Formats a table cell with the median and the range of the seeds' values.
  private static String cell(List<Double> values) {
    if (values.isEmpty()) {
      return "";
    }
    var lowest = whole(Collections.min(values));
    var highest = whole(Collections.max(values));
    return lowest.equals(highest)
        ? lowest
        : "%s (%s\u2013%s)".formatted(whole(Table.median(values)), lowest, highest);
  }

  private static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }
}
