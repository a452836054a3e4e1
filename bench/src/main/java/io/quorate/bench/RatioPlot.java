package io.quorate.bench;

import io.quorate.bench.Contender.Product;
import io.quorate.bench.Svg.Anchor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Draws how many times as good as etcd Quorate is in each row.
final class RatioPlot {
  /// The units of the main rows. The other rows give details, such as CPU time.
  private static final Pattern MAIN = Pattern.compile(": (per second|(p\\d+ )?ms|MB)$");

  private static final int LEFT = 400;
  private static final int RIGHT = Svg.WIDTH - 80;
  private static final int TOP = 68;
  private static final int ROW_HEIGHT = 25;

  /// Each ratio is above 1 if Quorate is better.
  ///
  /// @param ratio of the medians
  /// @param rounds the ratio of each round
  record Bar(String row, double ratio, List<Double> rounds) {}

  private RatioPlot() {}

  /// The main rows that both systems have, the best first.
  static List<Bar> bars(Table table) {
    var bars = new ArrayList<Bar>();
    for (var row : table.rowNames()) {
      var ours = table.values(row, Product.QUORATE);
      var theirs = table.values(row, Product.ETCD);
      int rounds = Math.min(ours.size(), theirs.size());
      if (rounds > 0 && MAIN.matcher(row).find() && !row.startsWith(Application.COUNT_OF_RANGE)) {
        bars.add(
            new Bar(
                row,
                ratio(row, Table.median(ours), Table.median(theirs)),
                IntStream.range(0, rounds)
                    .mapToObj(i -> ratio(row, ours.get(i), theirs.get(i)))
                    .toList()));
      }
    }
    bars.sort(Comparator.comparingDouble(Bar::ratio).reversed());
    return bars;
  }

  private static double ratio(String row, double ours, double theirs) {
    if (!(ours > 0 && theirs > 0)) {
      throw new IllegalArgumentException("the row \"%s\" needs values above 0".formatted(row));
    }
    return row.endsWith("per second") ? ours / theirs : theirs / ours;
  }

  static Svg draw(Table table) {
    var bars = bars(table);
    if (bars.isEmpty()) {
      throw new IllegalArgumentException(
          "no row has results of Quorate and etcd: measure the scene objects with both");
    }
    int bottom = TOP + bars.size() * ROW_HEIGHT;
    var svg =
        new Svg(
            "How many times as good as etcd",
            "Bars compare the medians, and dots single rounds. Right of 1, Quorate is better.",
            bottom + 36);
    var values = new ArrayList<>(List.of(1.0));
    for (var bar : bars) {
      values.add(bar.ratio);
      values.addAll(bar.rounds);
    }
    var axis = new LogAxis(values, LEFT, RIGHT);
    for (var tick : axis.ticks()) {
      double x = axis.position(tick.doubleValue());
      svg.line(x, TOP, x, bottom, Svg.GRID, 1);
      svg.label(x, bottom + 18, Anchor.MIDDLE, Svg.MUTED, tick.toPlainString());
    }
    double even = axis.position(1);
    for (int i = 0; i < bars.size(); i++) {
      var bar = bars.get(i);
      double y = TOP + (i + 0.5) * ROW_HEIGHT;
      var colour = bar.ratio >= 1 ? Svg.BLUE : Svg.ORANGE;
      svg.label(LEFT - 12, y + 4, Anchor.END, Svg.INK, bar.row);
      svg.line(even, y - 3, axis.position(bar.ratio), y - 3, colour, 11);
      bar.rounds.forEach(ratio -> svg.dot(axis.position(ratio), y + 7, 2, Svg.MUTED));
      var ratio = String.format(Locale.ROOT, "%.2f", bar.ratio);
      svg.label(Svg.WIDTH - 20, y + 4, Anchor.END, colour, ratio);
    }
    svg.line(even, TOP, even, bottom, Svg.INK, 1);
    return svg;
  }
}
