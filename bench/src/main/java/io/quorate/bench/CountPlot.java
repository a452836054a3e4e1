package io.quorate.bench;

import io.quorate.bench.Contender.Product;
import io.quorate.bench.Svg.Anchor;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Draws how the time of a count depends on the number of keys in its range.
final class CountPlot {
  private static final String UNIT = ": ms";
  private static final int WIDTH = 800;
  private static final int LEFT = 70;
  private static final int RIGHT = WIDTH - 30;
  private static final int TOP = 76;
  private static final int BOTTOM = 330;

  private final Table table;

  /// Each has ten times the keys of the one before, so equal distances make a logarithmic axis.
  private final List<String> rows;

  private final LogAxis millis;
  private final Svg svg;

  private CountPlot(Table table, Column column) {
    this.table = table;
    svg =
        new Svg(
            "Milliseconds to count a range of keys (%s)".formatted(column.label),
            "Medians, and the spread of the rounds. Both axes are logarithmic. Lower is better.",
            WIDTH,
            BOTTOM + 40);
    rows =
        table.rowNames().stream()
            .filter(row -> row.startsWith(Application.COUNT_OF_RANGE) && row.endsWith(UNIT))
            .toList();
    var series =
        Stream.of(Product.QUORATE, Product.ETCD)
            .flatMap(system -> rows.stream().map(row -> table.values(row, system)))
            .toList();
    var values = series.stream().flatMap(List::stream).toList();
    if (values.isEmpty() || series.contains(List.<Double>of()) || !(Collections.min(values) > 0)) {
      throw new IllegalArgumentException(
          "the rows \"%s...\" need times of Quorate and etcd: measure the scene objects with both"
              .formatted(Application.COUNT_OF_RANGE));
    }
    millis = new LogAxis(values, BOTTOM, TOP);
  }

  static Svg draw(Table table, Column column) {
    var plot = new CountPlot(table.in(column), column);
    plot.drawAxes();
    plot.drawSeries(Product.ETCD, Svg.ORANGE, RIGHT - 40);
    plot.drawSeries(Product.QUORATE, Svg.BLUE, RIGHT - 125);
    return plot.svg;
  }

  private double x(int index) {
    return LEFT + (index + 0.5) * (RIGHT - LEFT) / rows.size();
  }

  private void drawAxes() {
    for (var tick : millis.ticks()) {
      double y = millis.position(tick.doubleValue());
      svg.line(LEFT, y, RIGHT, y, Svg.GRID, 1);
      svg.label(LEFT - 10, y + 4, Anchor.END, Svg.MUTED, tick.toPlainString());
    }
    for (int i = 0; i < rows.size(); i++) {
      var keys = rows.get(i).replace(Application.COUNT_OF_RANGE, "").replace(UNIT, "");
      svg.label(x(i), BOTTOM + 22, Anchor.MIDDLE, Svg.INK, keys);
    }
  }

  private void drawSeries(Product system, String colour, int legend) {
    svg.dot(legend, 26, 5, colour);
    svg.label(legend + 10, 30, Anchor.START, colour, system.title);
    double previous = 0;
    for (int i = 0; i < rows.size(); i++) {
      var values = table.values(rows.get(i), system);
      double y = millis.position(Table.median(values));
      if (i > 0) {
        svg.line(x(i - 1), previous, x(i), y, colour, 2);
      }
      double lowest = millis.position(Collections.min(values));
      svg.line(x(i), lowest, x(i), millis.position(Collections.max(values)), colour, 1);
      svg.dot(x(i), y, 4, colour);
      previous = y;
    }
  }
}
