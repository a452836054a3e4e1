package io.quorate.bench.report;

import io.quorate.bench.systems.Contender.Product;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/// Chooses the plots for the measurements of a run.
public final class Plots {
  private static final String MILLIS = ": ms";
  private static final int WIDTH = 800;
  private static final int LEFT = 70;
  private static final int RIGHT = WIDTH - 30;
  private static final int TOP = 76;
  private static final int BOTTOM = 330;

  private Plots() {}

  /// Draws each plot for which the table has measurements, and returns the plots by file name.
  public static Map<String, Svg> of(Table all) {
    var table = all.withBetterEtcd();
    var plots = new LinkedHashMap<String, Svg>();
    var objects = Report.objects(table);
    addRatios(plots, "ratios.svg", objects);
    addRatios(plots, "clients.svg", Report.clients(table));
    if (plots.isEmpty()) {
      throw new IllegalArgumentException(
          "no row has results of Quorate and a peer: measure the scene objects or clients with"
              + " both");
    }
    WarmUpPlot.draw(all.filter(sample -> sample.system() != Product.ETCD_MLOCK))
        .ifPresent(plot -> plots.put("warm-up.svg", plot));
    var counts = objects.filter(sample -> sample.row().startsWith(Report.COUNT_OF_RANGE));
    if (counts.peers().contains(Product.ETCD)) {
      plots.put("counts.svg", counts(counts, counts.columns().getLast()));
    }
    return plots;
  }

  private static void addRatios(Map<String, Svg> plots, String file, Table table) {
    var bars = RatioPlot.bars(table);
    if (!bars.isEmpty()) {
      plots.put(file, RatioPlot.draw(bars));
    }
  }

  /// Draws how the time of a count depends on the number of keys in its range.
  static Svg counts(Table all, Column column) {
    var table = all.in(column);
    // Each row has ten times the keys of the one before, so equal distances between the rows make a
    // logarithmic axis.
    var rows =
        table.rowNames().stream()
            .filter(row -> row.startsWith(Report.COUNT_OF_RANGE) && row.endsWith(MILLIS))
            .toList();
    var systems = List.of(Product.ETCD, Product.QUORATE);
    var series =
        systems.stream()
            .flatMap(system -> rows.stream().map(row -> table.values(row, system)))
            .toList();
    var values = series.stream().flatMap(List::stream).toList();
    if (values.isEmpty() || series.contains(List.<Double>of()) || !(Collections.min(values) > 0)) {
      throw new IllegalArgumentException(
          "the rows \"%s...\" need times of Quorate and etcd: measure the scene objects with both"
              .formatted(Report.COUNT_OF_RANGE));
    }
    var svg =
        new Svg(
            "Milliseconds to count a range of keys (%s)".formatted(column.label),
            "Medians, and the spread of the rounds. Both axes are logarithmic. Lower is better.",
            WIDTH,
            BOTTOM + 40);
    var axis = new LogAxis(values, BOTTOM, TOP);
    var plot = new LinePlot(svg, LEFT, RIGHT, BOTTOM, axis::position);
    axis.ticks().forEach(tick -> plot.gridLine(tick.doubleValue(), tick.toPlainString()));
    ToDoubleFunction<String> x =
        row -> LEFT + (rows.indexOf(row) + 0.5) * (RIGHT - LEFT) / rows.size();
    rows.forEach(row ->
        plot.place(
            x.applyAsDouble(row), row.replace(Report.COUNT_OF_RANGE, "").replace(MILLIS, "")));
    for (var system : systems) {
      var colour = system == Product.ETCD ? Svg.ORANGE : Svg.BLUE;
      var measured = new TreeMap<Double, List<Double>>();
      rows.forEach(row -> measured.put(x.applyAsDouble(row), table.values(row, system)));
      svg.legend(system == Product.ETCD ? RIGHT - 40 : RIGHT - 125, 30, colour, system.title);
      plot.series(measured, colour);
    }
    return svg;
  }
}
