package io.quorate.bench.report;

import static java.util.Objects.requireNonNull;

import io.quorate.bench.report.Svg.Anchor;
import io.quorate.bench.systems.Contender.Product;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.regex.Pattern;

/// Draws how the rates of the scene `clients` rise during the warm-up.
public final class WarmUpPlot {
  private static final Pattern ROW = Pattern.compile("warm-up after (\\d+) s: (.*)");

  private static final List<String> PANELS =
      List.of("writes, 1 in flight", "local reads, 1 in flight", "writes, 64 in flight");

  private static final Map<Product, String> COLOURS =
      new TreeMap<>(
          Map.of(
              Product.QUORATE, Svg.BLUE,
              Product.ETCD, Svg.ORANGE,
              Product.BASELINE, Svg.ORANGE,
              Product.ZOOKEEPER, Svg.MUTED));

  private static final int WIDTH = 800;
  private static final int LEFT = 70;
  private static final int RIGHT = WIDTH - 30;
  private static final int TOP = 96;
  private static final int PANEL = 130;
  private static final int GAP = 62;
  private static final int GRID_LINES = 4;

  /// The number of warm-up laps over which a line of the plot takes the median, because the rates
  /// of single laps differ widely.
  private static final int SMOOTHED = 5;

  private WarmUpPlot() {}

  /// Returns the name of the row that holds a rate measured in one lap of the warm-up.
  ///
  /// @param seconds the time at which the lap has ended
  public static String row(String rate, long seconds) {
    return "warm-up after %s s: %s".formatted(seconds, rate);
  }

  static boolean isLap(Sample sample) {
    return ROW.matcher(sample.row()).matches();
  }

  /// Returns each system's rates for one panel, by the second at which their warm-up lap has ended.
  private static Map<Product, NavigableMap<Integer, Double>> lines(Table table, String panel) {
    var lines = new TreeMap<Product, NavigableMap<Integer, Double>>();
    for (var sample : table.samples()) {
      var match = ROW.matcher(sample.row());
      if (match.matches() && match.group(2).equals(Report.JAVA_CLIENT + panel)) {
        lines
            .computeIfAbsent(sample.system(), _ -> new TreeMap<>())
            .put(Integer.parseInt(match.group(1)), sample.value());
      }
    }
    return lines;
  }

  /// Draws the plot, or returns nothing if the table has no warm-up measurements of the scene
  /// `clients`.
  static Optional<Svg> draw(Table table) {
    var first = lines(table, PANELS.getFirst());
    if (first.isEmpty()) {
      return Optional.empty();
    }
    int seconds = first.values().stream().mapToInt(NavigableMap::lastKey).max().orElseThrow();
    var svg =
        new Svg(
            "Requests per second while a new cluster warms up",
            "A dot is a lap of the warm-up, and a line the median of five. Higher is better.",
            WIDTH,
            TOP + PANELS.size() * (PANEL + GAP) - GAP + 40);
    int legend = RIGHT - 65;
    for (var system : new ArrayList<>(first.keySet()).reversed()) {
      svg.legend(legend, 30, requireNonNull(COLOURS.get(system)), system.title);
      legend -= 80;
    }
    for (int i = 0; i < PANELS.size(); i++) {
      int top = TOP + i * (PANEL + GAP);
      svg.label(LEFT, top - 12, Anchor.START, Svg.INK, PANELS.get(i));
      panel(svg, lines(table, PANELS.get(i)), top + PANEL, Math.max(60, seconds));
    }
    return Optional.of(svg);
  }

  private static void panel(
      Svg svg, Map<Product, NavigableMap<Integer, Double>> lines, int bottom, int seconds) {
    double highest =
        lines.values().stream().flatMap(line -> line.values().stream()).reduce(1.0, Math::max);
    double unit = Math.pow(10, Math.floor(Math.log10(highest / GRID_LINES)));
    double step = unit * Math.ceil(highest / GRID_LINES / unit);
    var plot =
        new LinePlot(svg, LEFT, RIGHT, bottom, rate -> bottom - rate * PANEL / (GRID_LINES * step));
    for (int line = 0; line <= GRID_LINES; line++) {
      plot.gridLine(line * step, String.format(Locale.ROOT, "%,.0f", line * step));
    }
    IntToDoubleFunction x = time -> LEFT + (double) time * (RIGHT - LEFT) / seconds;
    for (int minute = 0; 60 * minute <= seconds; minute++) {
      plot.place(x.applyAsDouble(60 * minute), minute + " min");
    }
    lines.forEach((system, line) -> {
      var colour = requireNonNull(COLOURS.get(system));
      var places = line.keySet().stream().map(x::applyAsDouble).toList();
      var rates = List.copyOf(line.values());
      for (int i = 0; i < rates.size(); i++) {
        svg.dot(places.get(i), plot.y().applyAsDouble(rates.get(i)), 1.5, colour);
        if (i > 0) {
          double from = plot.y().applyAsDouble(smoothed(rates, i - 1));
          double to = plot.y().applyAsDouble(smoothed(rates, i));
          svg.line(places.get(i - 1), from, places.get(i), to, colour, 2);
        }
      }
    });
  }

  private static double smoothed(List<Double> rates, int at) {
    int reach = Math.min(SMOOTHED / 2, Math.min(at, rates.size() - 1 - at));
    return Table.median(rates.subList(at - reach, at + reach + 1));
  }
}
