package io.quorate.bench;

import io.quorate.bench.GrowthTable.Count;
import io.quorate.bench.GrowthTable.Series;
import io.quorate.bench.Svg.Anchor;
import java.util.List;
import java.util.Locale;

/// Draws how the work of the busiest node depends on the size of the cluster, in one panel for each
/// count.
final class GrowthPlot {
  private static final int PANEL = 280;
  private static final int LABELS = 66;
  private static final int TOP = 120;
  private static final int BOTTOM = 330;
  private static final int MAX_TICKS = 5;
  private static final List<Series> DRAWN =
      List.of(Series.AT_A_REPLICA, Series.AT_ANY_NODE, Series.UNPLACED);
  private static final List<String> COLOURS = List.of(Svg.BLUE, Svg.ORANGE, Svg.MUTED);

  private final GrowthTable table;
  private final Svg svg;
  private final Count count;
  private final int left;
  private final double step;
  private final int ticks;

  private GrowthPlot(GrowthTable table, Svg svg, Count count, int left) {
    this.table = table;
    this.svg = svg;
    this.count = count;
    this.left = left;
    double highest =
        DRAWN.stream()
            .flatMap(series -> table.sizes().stream().map(n -> table.values(count, series, n)))
            .flatMap(List::stream)
            .reduce(1.0, Math::max);
    double least = highest / MAX_TICKS;
    step = new LogAxis(List.of(least), 0, 1).ticks().getLast().doubleValue();
    ticks = (int) Math.ceil(highest / step);
  }

  static Svg draw(GrowthTable table) {
    var svg =
        new Svg(
            "The work of the busiest node, with the same load per node",
            "Simulated, with three replicas of each group. Medians of the seeds. Lower is better.",
            Count.values().length * PANEL + 20,
            BOTTOM + 56);
    for (int i = 0; i < DRAWN.size(); i++) {
      svg.dot(25 + 160 * i, 72, 5, COLOURS.get(i));
      svg.label(35 + 160 * i, 76, Anchor.START, COLOURS.get(i), DRAWN.get(i).label);
    }
    int left = LABELS;
    for (var count : Count.values()) {
      var panel = new GrowthPlot(table, svg, count, left);
      panel.drawAxes();
      for (int i = DRAWN.size() - 1; i >= 0; i--) {
        panel.drawSeries(DRAWN.get(i), COLOURS.get(i));
      }
      left += PANEL;
    }
    return svg;
  }

  private double x(double nodes) {
    return left + nodes / table.sizes().getLast() * (PANEL - LABELS - 10);
  }

  private double y(double value) {
    return BOTTOM - value / (ticks * step) * (BOTTOM - TOP);
  }

  private void drawAxes() {
    int largest = table.sizes().getLast();
    svg.label(left, TOP - 14, Anchor.START, Svg.INK, count.label + " per second");
    for (int tick = 0; tick <= ticks; tick++) {
      double y = y(tick * step);
      svg.line(left, y, x(largest), y, Svg.GRID, 1);
      var text = String.format(Locale.ROOT, "%,.0f", tick * step);
      svg.label(left - 8, y + 4, Anchor.END, Svg.MUTED, text);
    }
    for (int nodes : table.sizes()) {
      svg.label(x(nodes), BOTTOM + 20, Anchor.MIDDLE, Svg.INK, Integer.toString(nodes));
    }
    svg.label(x(largest / 2.0), BOTTOM + 40, Anchor.MIDDLE, Svg.MUTED, "nodes");
  }

  private void drawSeries(Series series, String colour) {
    var sizes =
        table.sizes().stream().filter(n -> !table.values(count, series, n).isEmpty()).toList();
    var heights = sizes.stream().map(n -> y(Table.median(table.values(count, series, n)))).toList();
    for (int i = 0; i < sizes.size(); i++) {
      if (i > 0) {
        svg.line(
            x(sizes.get(i - 1)), heights.get(i - 1), x(sizes.get(i)), heights.get(i), colour, 2);
      }
      svg.dot(x(sizes.get(i)), heights.get(i), 4, colour);
    }
  }
}
