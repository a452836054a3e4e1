package io.quorate.bench.report;

import io.quorate.bench.report.GrowthTable.Count;
import io.quorate.bench.report.GrowthTable.Series;
import io.quorate.bench.report.Svg.Anchor;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// Draws how the work of the busiest node depends on the size of the cluster, in one panel for each
/// count.
public final class GrowthPlot {
  private static final int PANEL = 280;
  private static final int LABELS = 66;
  private static final int TOP = 120;
  private static final int BOTTOM = 330;
  private static final int MAX_TICKS = 5;
  private static final List<Series> DRAWN =
      List.of(Series.AT_A_REPLICA, Series.AT_ANY_NODE, Series.UNPLACED);
  private static final List<String> COLOURS = List.of(Svg.BLUE, Svg.ORANGE, Svg.MUTED);

  private GrowthPlot() {}

  public static Svg draw(GrowthTable table) {
    var svg =
        new Svg(
            "The work of the busiest node, with the same load per node",
            "Simulated, with three replicas of each group. Medians of the seeds. Lower is better.",
            Count.values().length * PANEL + 20,
            BOTTOM + 56);
    for (int i = 0; i < DRAWN.size(); i++) {
      svg.legend(25 + 160 * i, 76, COLOURS.get(i), DRAWN.get(i).label);
    }
    int left = LABELS;
    for (var count : Count.values()) {
      drawPanel(table, svg, count, left);
      left += PANEL;
    }
    return svg;
  }

  private static void drawPanel(GrowthTable table, Svg svg, Count count, int left) {
    var sizes = table.sizes();
    double highest =
        DRAWN.stream()
            .flatMap(series -> sizes.stream().map(n -> table.values(count, series, n)))
            .flatMap(List::stream)
            .reduce(1.0, Math::max);
    double step = new LogAxis(List.of(highest / MAX_TICKS), 0, 1).ticks().getLast().doubleValue();
    int ticks = (int) Math.ceil(highest / step);
    double width = PANEL - LABELS - 10;
    var plot =
        new LinePlot(
            svg,
            left,
            left + width,
            BOTTOM,
            value -> BOTTOM - value / (ticks * step) * (BOTTOM - TOP));
    svg.label(left, TOP - 14, Anchor.START, Svg.INK, count.label + " per second");
    svg.label(left + width / 2, BOTTOM + 42, Anchor.MIDDLE, Svg.MUTED, "nodes");
    for (int tick = 0; tick <= ticks; tick++) {
      plot.gridLine(tick * step, String.format(Locale.ROOT, "%,.0f", tick * step));
    }
    sizes.forEach(nodes -> plot.place(left + width * nodes / sizes.getLast(), nodes.toString()));
    for (var series : DRAWN.reversed()) {
      var measured = new TreeMap<Double, List<Double>>();
      sizes.forEach(nodes ->
          measured.put(left + width * nodes / sizes.getLast(), table.values(count, series, nodes)));
      measured.values().removeIf(List::isEmpty);
      plot.series(measured, COLOURS.get(DRAWN.indexOf(series)));
    }
  }
}
