package io.quorate.cli.compare;

import static io.quorate.cli.compare.Page.escape;

import io.quorate.simulation.experiment.Partition;
import java.util.List;
import java.util.Locale;

/// Draws SVG charts that scale with the page. Colours come from the style sheet: elements of
/// protocol number `i` have the class `si`, all others `grid`, `axis`, `spread`, `name` or `value`.
final class Plot {
  private static final int WIDTH = 340;
  private static final int ROW = 18;
  private static final int BAR = 10;
  private static final int HEAD = 18;
  private static final int NAMES = 44;
  private static final int VALUES = 136;

  private static final int HEIGHT = 190;
  private static final int LEFT = 38;
  private static final int RIGHT = 24;
  private static final int TOP = 8;
  private static final int BOTTOM = 34;
  private static final int TICKS = 4;

  private static final int NETWORK = 64;
  private static final int NODE = 5;
  private static final int HEAD_LENGTH = 7;

  private final StringBuilder svg = new StringBuilder();

  private Plot(int height, String description) {
    this(WIDTH, height, description);
  }

  private Plot(int width, int height, String description) {
    svg.append(
        "<svg viewBox=\"0 0 %s %s\" role=\"img\" aria-label=\"%s\">\n"
            .formatted(width, height, escape(description)));
  }

  /// Draws a bar for the median of each protocol, with a line for its confidence interval, grouped
  /// by the number of nodes.
  static String bars(List<Metric> metrics) {
    boolean heads = metrics.stream().anyMatch(metric -> metric.nodes() > 0);
    int height =
        metrics.stream()
            .mapToInt(metric -> (heads ? HEAD : 0) + ROW * metric.of().size() + 4)
            .sum();
    var plot = new Plot(height, metrics.getFirst().measure().title());
    double most =
        metrics.stream()
            .flatMap(metric -> metric.of().values().stream())
            .mapToDouble(Samples::high)
            .max()
            .orElse(1);
    int y = 0;
    for (var metric : metrics) {
      if (heads) {
        plot.text(0, y + 13, "head", "start", metric.nodes() + " nodes");
        y += HEAD;
      }
      int place = 0;
      for (var entry : metric.of().entrySet()) {
        plot.bar(y, place++, entry.getKey(), entry.getValue(), most);
        y += ROW;
      }
      y += 4;
    }
    return plot.end();
  }

  private void bar(int y, int place, String protocol, Samples samples, double most) {
    double scale = most <= 0 ? 0 : (WIDTH - NAMES - VALUES) / most;
    double end = NAMES + samples.median() * scale;
    int middle = y + ROW / 2;
    text(0, middle + 4, "name", "start", protocol);
    svg.append(
        "<rect class=\"s%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\" rx=\"2\"/>\n"
            .formatted(place, NAMES, middle - BAR / 2, coordinate(Math.max(1, end - NAMES)), BAR));
    double low = NAMES + samples.low() * scale;
    double high = NAMES + samples.high() * scale;
    if (high - low > 1) {
      line("spread", low, middle, high, middle);
      line("spread", low, middle - 3, low, middle + 3);
      line("spread", high, middle - 3, high, middle + 3);
    }
    var value =
        samples.isEnough()
            ? ResultFormatter.spread(samples)
            : "%s, too few runs (%s)"
                .formatted(ResultFormatter.number(samples.median()), samples.count());
    text(Math.max(end, high) + 5, middle + 4, "value", "start", value);
  }

  /// Draws the working links between nodes. The leader is filled and at the top. A link that works
  /// in one direction has an arrow.
  static String links(Partition partition, int nodes) {
    var plot = new Plot(NETWORK, NETWORK, partition.label());
    for (int one = 0; one < nodes; one++) {
      for (int other = one + 1; other < nodes; other++) {
        boolean there = partition.isOpen(one, other, nodes);
        boolean back = partition.isOpen(other, one, nodes);
        if (there && back) {
          plot.link(one, other, nodes);
        } else if (there || back) {
          plot.arrow(there ? one : other, there ? other : one, nodes);
        }
      }
    }
    for (int node = 0; node < nodes; node++) {
      plot.svg.append(
          "<circle class=\"%s\" cx=\"%s\" cy=\"%s\" r=\"%s\"/>\n"
              .formatted(
                  node == 0 ? "leader" : "node",
                  coordinate(across(node, nodes)),
                  coordinate(down(node, nodes)),
                  NODE));
    }
    return plot.end();
  }

  private static double across(int node, int nodes) {
    return NETWORK / 2.0 + (NETWORK / 2.0 - NODE - 1) * Math.sin(2 * Math.PI * node / nodes);
  }

  private static double down(int node, int nodes) {
    return NETWORK / 2.0 - (NETWORK / 2.0 - NODE - 1) * Math.cos(2 * Math.PI * node / nodes);
  }

  private void link(int from, int to, int nodes) {
    line("link", across(from, nodes), down(from, nodes), across(to, nodes), down(to, nodes));
  }

  /// Draws a link with an arrowhead where it reaches the node `to`.
  private void arrow(int from, int to, int nodes) {
    link(from, to, nodes);
    double x = across(to, nodes) - across(from, nodes);
    double y = down(to, nodes) - down(from, nodes);
    double length = Math.hypot(x, y);
    double tipX = across(to, nodes) - x / length * NODE;
    double tipY = down(to, nodes) - y / length * NODE;
    double baseX = tipX - x / length * HEAD_LENGTH;
    double baseY = tipY - y / length * HEAD_LENGTH;
    double sideX = -y / length * HEAD_LENGTH / 2;
    double sideY = x / length * HEAD_LENGTH / 2;
    svg.append(
        "<path class=\"arrow\" d=\"M%s %s L%s %s L%s %s Z\"/>\n"
            .formatted(
                coordinate(tipX),
                coordinate(tipY),
                coordinate(baseX + sideX),
                coordinate(baseY + sideY),
                coordinate(baseX - sideX),
                coordinate(baseY - sideY)));
  }

  /// Draws the cumulative distribution of each protocol.
  static String shares(Metric metric) {
    var plot = new Plot(HEIGHT, "%s, %s nodes".formatted(metric.measure().title(), metric.nodes()));
    double most = metric.of().values().stream().mapToDouble(Samples::most).max().orElse(1);
    double step = niceStep(most / TICKS);
    double end = Math.max(step, Math.ceil(most / step) * step);
    plot.axes(end, step, metric.measure().unit());
    int place = 0;
    for (var samples : metric.of().values()) {
      plot.curve(place++, samples, end);
    }
    return plot.end();
  }

  /// Rounds up to 1, 2 or 5 times a power of ten.
  static double niceStep(double atLeast) {
    if (atLeast <= 0) {
      return 1;
    }
    double power = Math.pow(10, Math.floor(Math.log10(atLeast)));
    for (double times : new double[] {1, 2, 5}) {
      if (times * power >= atLeast) {
        return times * power;
      }
    }
    return 10 * power;
  }

  private static double x(double value, double end) {
    return LEFT + value / end * (WIDTH - LEFT - RIGHT);
  }

  private static double y(double share) {
    return HEIGHT - BOTTOM - share * (HEIGHT - BOTTOM - TOP);
  }

  private void axes(double end, double step, String unit) {
    for (int percent = 0; percent <= 100; percent += 25) {
      double y = y(percent / 100.0);
      line(percent == 0 ? "axis" : "grid", LEFT, y, WIDTH - RIGHT, y);
      text(LEFT - 5, y + 4, "value", "end", percent + "%");
    }
    for (int i = 0; i * step <= end + step / 2; i++) {
      double x = x(i * step, end);
      line("axis", x, y(0), x, y(0) + 4);
      text(x, y(0) + 15, "value", "middle", ResultFormatter.number(i * step));
    }
    text((LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 3, "value", "middle", unit);
  }

  private void curve(int place, Samples samples, double end) {
    var path = new StringBuilder("M%s %s".formatted(coordinate(x(0, end)), coordinate(y(0))));
    for (int i = 0; i < samples.count(); i++) {
      path.append(" H").append(coordinate(x(samples.sorted().get(i), end)));
      path.append(" V").append(coordinate(y((i + 1) / (double) samples.count())));
    }
    path.append(" H").append(coordinate(x(end, end)));
    svg.append("<path class=\"curve s%s\" d=\"%s\"/>\n".formatted(place, path));
  }

  private void line(String kind, double fromX, double fromY, double toX, double toY) {
    svg.append(
        "<line class=\"%s\" x1=\"%s\" y1=\"%s\" x2=\"%s\" y2=\"%s\"/>\n"
            .formatted(
                kind, coordinate(fromX), coordinate(fromY), coordinate(toX), coordinate(toY)));
  }

  private void text(double x, double y, String kind, String anchor, String text) {
    svg.append(
        "<text class=\"%s\" x=\"%s\" y=\"%s\" text-anchor=\"%s\">%s</text>\n"
            .formatted(kind, coordinate(x), coordinate(y), anchor, escape(text)));
  }

  private static String coordinate(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }

  private String end() {
    return svg.append("</svg>\n").toString();
  }
}
