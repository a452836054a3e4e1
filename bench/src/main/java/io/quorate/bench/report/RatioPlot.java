package io.quorate.bench.report;

import static java.util.stream.Collectors.joining;

import io.quorate.bench.report.Svg.Anchor;
import io.quorate.bench.systems.Contender.Product;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Draws the ratio of Quorate's result to that of each other system, for each row of the benchmark.
/// The [Column]s, such as new and warm clusters, are drawn side by side.
final class RatioPlot {
  /// Matches the units at the end of the names of the main rows, which are plotted. The other rows
  /// give details, such as CPU time.
  private static final Pattern MAIN = Pattern.compile(": (per second|(p\\d+ )?ms|MB)$");

  private static final int NAMES_WIDTH = 400;
  private static final int PEER_WIDTH = 80;
  private static final int VALUES_WIDTH = 135;
  private static final int BARS_WIDTH = 210;
  private static final int RATIO_WIDTH = 55;
  private static final int PANEL_WIDTH = VALUES_WIDTH + BARS_WIDTH + RATIO_WIDTH;
  private static final int TOP = 92;
  private static final int LINE_HEIGHT = 25;

  /// The most ticks of an axis that are all labelled. If there are more, only the powers of ten get
  /// a label.
  private static final int MAX_LABELS = 8;

  /// One row of the plot, which compares Quorate with one other system in one measurement. It has a
  /// bar for each [Column].
  record Line(String row, Product peer) {}

  /// One bar of the plot, which compares Quorate with a peer in one row and column. Each ratio is
  /// above 1 if Quorate is better.
  ///
  /// @param ours Quorate's median
  /// @param theirs the peer's median
  /// @param ratio the ratio of the medians
  /// @param rounds the ratio of each round
  record Bar(
      Line line, Column column, double ours, double theirs, double ratio, List<Double> rounds) {}

  private final List<Bar> bars;
  private final List<Line> lines;
  private final List<Column> columns;
  private final List<Product> peers;
  private final int namesWidth;
  private final int bottom;
  private final Svg svg;

  private RatioPlot(List<Bar> bars) {
    this.bars = bars;
    lines = bars.stream().map(Bar::line).distinct().toList();
    columns = bars.stream().map(Bar::column).distinct().sorted().toList();
    peers = lines.stream().map(Line::peer).distinct().sorted().toList();
    namesWidth = NAMES_WIDTH + (peers.size() > 1 ? PEER_WIDTH : 0);
    bottom = TOP + lines.size() * LINE_HEIGHT;
    svg =
        new Svg(
            "Quorate compared with "
                + peers.stream().map(peer -> peer.title).collect(joining(" and ")),
            "Quorate's median comes first. Bars compare the medians, and dots single rounds."
                + " Right of 1, Quorate is better.",
            namesWidth + columns.size() * PANEL_WIDTH + 20,
            bottom + 36);
  }

  /// Returns the bars for the main rows that both Quorate and a peer have, in the order of the
  /// table.
  static List<Bar> bars(Table table) {
    var bars = new ArrayList<Bar>();
    for (var row : table.rowNames()) {
      if (MAIN.matcher(row).find() && !row.startsWith(Report.COUNT_OF_RANGE)) {
        for (var peer : table.peers()) {
          for (var column : Column.BOTH) {
            var ours = table.in(column).values(row, Product.QUORATE);
            var theirs = table.in(column).values(row, peer);
            if (!ours.isEmpty() && !theirs.isEmpty()) {
              bars.add(bar(new Line(row, peer), column, ours, theirs));
            }
          }
        }
      }
    }
    return bars;
  }

  private static Bar bar(Line line, Column column, List<Double> ours, List<Double> theirs) {
    var rounds =
        IntStream.range(0, Math.min(ours.size(), theirs.size()))
            .mapToObj(i -> ratio(line.row, ours.get(i), theirs.get(i)))
            .toList();
    double our = Table.median(ours);
    double their = Table.median(theirs);
    return new Bar(line, column, our, their, ratio(line.row, our, their), rounds);
  }

  private static double ratio(String row, double ours, double theirs) {
    if (!(ours > 0 && theirs > 0)) {
      throw new IllegalArgumentException("the row \"%s\" needs values above 0".formatted(row));
    }
    return Table.timesAsGood(row, ours, theirs);
  }

  /// Draws the plot.
  ///
  /// @param bars the bars to draw, at least one
  static Svg draw(List<Bar> bars) {
    var plot = new RatioPlot(bars);
    plot.drawNames();
    plot.columns.forEach(plot::drawPanel);
    return plot.svg;
  }

  private double middle(Line line) {
    return TOP + (lines.indexOf(line) + 0.5) * LINE_HEIGHT;
  }

  private void drawNames() {
    var previous = "";
    for (var line : lines) {
      double y = middle(line) + 4;
      if (!line.row.equals(previous)) {
        svg.label(NAMES_WIDTH, y, Anchor.END, Svg.INK, line.row);
      }
      if (peers.size() > 1) {
        svg.label(NAMES_WIDTH + 14, y, Anchor.START, Svg.MUTED, line.peer.title);
      }
      previous = line.row;
    }
  }

  private void drawPanel(Column column) {
    int start = namesWidth + columns.indexOf(column) * PANEL_WIDTH;
    int left = start + VALUES_WIDTH;
    var axis = drawAxis(left);
    double even = axis.position(1);
    svg.label(even, TOP - 12, Anchor.MIDDLE, Svg.INK, column.label);
    for (var bar : bars) {
      if (bar.column == column) {
        double y = middle(bar.line);
        var colour = bar.ratio >= 1 ? Svg.BLUE : Svg.ORANGE;
        var values = Table.number(bar.ours) + " / " + Table.number(bar.theirs);
        svg.label(left - 10, y + 4, Anchor.END, Svg.MUTED, values);
        svg.line(even, y - 3, axis.position(bar.ratio), y - 3, colour, 11);
        bar.rounds.forEach(ratio -> svg.dot(axis.position(ratio), y + 7, 2, Svg.MUTED));
        var ratio = String.format(Locale.ROOT, "%.2f", bar.ratio);
        svg.label(start + PANEL_WIDTH - 10, y + 4, Anchor.END, colour, ratio);
      }
    }
    svg.line(even, TOP, even, bottom, Svg.INK, 1);
  }

  /// Draws the axis of one panel. All panels have the same scale.
  private LogAxis drawAxis(int left) {
    var values = new ArrayList<>(List.of(1.0));
    for (var bar : bars) {
      values.add(bar.ratio);
      values.addAll(bar.rounds);
    }
    var axis = new LogAxis(values, left, left + BARS_WIDTH);
    for (var tick : axis.ticks()) {
      double x = axis.position(tick.doubleValue());
      svg.line(x, TOP, x, bottom, Svg.GRID, 1);
      if (axis.ticks().size() <= MAX_LABELS || isPowerOfTen(tick)) {
        svg.label(x, bottom + 18, Anchor.MIDDLE, Svg.MUTED, tick.toPlainString());
      }
    }
    return axis;
  }

  private static boolean isPowerOfTen(BigDecimal tick) {
    return tick.stripTrailingZeros().unscaledValue().intValue() == 1;
  }
}
