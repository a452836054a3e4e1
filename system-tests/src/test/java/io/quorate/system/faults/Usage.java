package io.quorate.system.faults;

import io.quorate.system.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Records how much of its disk and how much memory each node uses, and plots both.
final class Usage {
  private static final List<String> COLOURS =
      List.of("#0a64b4", "#c24e00", "#1a7f37", "#8250df", "#59636e");
  private static final int LEFT = 70;
  private static final int WIDTH = 800;
  private static final int HEIGHT = 200;
  private static final double MEBIBYTE = 1 << 20;
  private static final int TICK_MEBIBYTES = 250;

  /// The lists hold MiB by node.
  private record Sample(double minute, List<Double> disk, List<Double> memory) {}

  private final Cluster cluster;
  private final long start = System.nanoTime();
  private final List<Sample> samples = new CopyOnWriteArrayList<>();

  Usage(Cluster cluster) {
    this.cluster = cluster;
  }

  void sample() {
    var nodes = IntStream.rangeClosed(1, cluster.size()).boxed().toList();
    samples.add(
        new Sample(
            (System.nanoTime() - start) / 60e9,
            nodes.stream().map(this::diskOf).toList(),
            nodes.stream().map(this::memoryOf).toList()));
  }

  private double diskOf(int node) {
    try {
      var store = Files.getFileStore(cluster.data(node));
      return (store.getTotalSpace() - store.getUnallocatedSpace()) / MEBIBYTE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The resident memory; 0 while the node is down.
  private double memoryOf(int node) {
    try {
      var pages = Files.readString(Path.of("/proc/%d/statm".formatted(cluster.pid(node))));
      return Long.parseLong(pages.split(" ", -1)[1]) * 4096 / MEBIBYTE;
    } catch (IOException e) {
      return 0;
    }
  }

  /// The mean use of all disks in the last quarter, divided by that in the third.
  double diskGrowth() {
    return growth(sample -> sample.disk.stream().mapToDouble(Double::doubleValue).sum());
  }

  /// The mean memory use of one node in the last quarter of the run, divided by that in the third
  /// quarter.
  double memoryGrowth(int node) {
    return growth(sample -> sample.memory.get(node - 1));
  }

  private double growth(ToDoubleFunction<Sample> value) {
    return meanOfQuarter(3, value) / meanOfQuarter(2, value);
  }

  private double meanOfQuarter(int quarter, ToDoubleFunction<Sample> value) {
    int count = samples.size();
    var part = samples.subList(count * quarter / 4, count * (quarter + 1) / 4);
    return part.stream().mapToDouble(value).average().orElseThrow();
  }

  /// An SVG picture.
  String plot() {
    var svg = new StringBuilder();
    svg.append(
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="900" height="590" font-family="sans-serif" \
        font-size="13"><rect width="900" height="590" fill="white"/>
        """);
    for (int node = 0; node < cluster.size(); node++) {
      text(
          svg,
          LEFT + WIDTH - 40 * (cluster.size() - node),
          30,
          COLOURS.get(node),
          "n" + (node + 1));
    }
    drawPanel(svg, "Used disk space in MiB", 250, Sample::disk);
    drawPanel(svg, "Resident memory in MiB", 540, Sample::memory);
    text(svg, LEFT + WIDTH / 2.0, 580, "black", "minutes");
    return svg.append("</svg>\n").toString();
  }

  private void drawPanel(
      StringBuilder svg, String title, int bottom, Function<Sample, List<Double>> values) {
    double minutes = samples.getLast().minute;
    double highest = samples.stream().map(values).flatMap(List::stream).reduce(1.0, Math::max);
    double top = Math.ceil(highest / TICK_MEBIBYTES) * TICK_MEBIBYTES;
    text(svg, LEFT, bottom - HEIGHT - 20, "black", title);
    for (int tick = 0; tick <= top; tick += TICK_MEBIBYTES) {
      double y = bottom - tick / top * HEIGHT;
      line(svg, "#d8dee4", point(LEFT, y) + point(LEFT + WIDTH, y));
      text(svg, LEFT - 45, y + 4, "black", String.valueOf(tick));
    }
    for (int minute = 0; minute <= minutes; minute += 2) {
      text(svg, LEFT + minute / minutes * WIDTH - 4, bottom + 18, "black", String.valueOf(minute));
    }
    for (int node = 0; node < cluster.size(); node++) {
      var points = new StringBuilder();
      for (var sample : samples) {
        double share = values.apply(sample).get(node) / top;
        points.append(point(LEFT + sample.minute / minutes * WIDTH, bottom - share * HEIGHT));
      }
      line(svg, COLOURS.get(node), points.toString());
    }
  }

  private static String point(double x, double y) {
    return String.format(Locale.ROOT, "%.0f,%.0f ", x, y);
  }

  private static void line(StringBuilder svg, String colour, String points) {
    svg.append("<polyline fill=\"none\" stroke=\"%s\" points=\"%s\"/>\n".formatted(colour, points));
  }

  private static void text(StringBuilder svg, double x, double y, String colour, String text) {
    svg.append(
        "<text x=\"%d\" y=\"%d\" fill=\"%s\">%s</text>\n"
            .formatted(Math.round(x), Math.round(y), colour, text));
  }
}
