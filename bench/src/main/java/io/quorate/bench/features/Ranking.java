package io.quorate.bench.features;

import static java.util.Comparator.comparingDouble;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.google.errorprone.annotations.FormatMethod;
import io.quorate.bench.report.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Formats the results of the benchmark scene `features` as Markdown: a summary of each client
/// interface, and the rows, beginning with the worst ratio. A ratio is above 1 if Quorate is
/// faster.
public final class Ranking {
  /// The ranking flags a row as too steep if, from the small store to the large one, Quorate's time
  /// grows more than this many times as much as the work of the call.
  private static final double TOO_STEEP = 2;

  private static final double LOSES_BELOW = 0.9;

  private record Time(int keys, double ours, double theirs) {
    double ratio() {
      return theirs / ours;
    }
  }

  /// One line of the ranking.
  ///
  /// @param times the row's times for each store size, the smaller store first
  private record Line(Row row, String title, List<Time> times) {
    double worst() {
      return times.stream().mapToDouble(Time::ratio).min().orElseThrow();
    }

    boolean isTooSteep() {
      var small = times.getFirst();
      var large = times.getLast();
      double work = row.kind() == Row.Kind.CONSTANT ? 1 : (double) large.keys / small.keys;
      return large.ours / small.ours > TOO_STEEP * work;
    }
  }

  private final Map<String, Line> lines = new LinkedHashMap<>();

  void add(Row row, Data data, double ours, double theirs) {
    lines
        .computeIfAbsent(
            "%s (%s)".formatted(row.name(), data.titleWithoutKeys()),
            title -> new Line(row, title, new ArrayList<>()))
        .times
        .add(new Time(data.keys(), ours, theirs));
  }

  public String markdown() {
    if (lines.isEmpty()) {
      return "";
    }
    var text = new StringBuilder();
    text.append("| interface | timings | median ratio | of the scans | worst | below 0.9 |\n");
    text.append("| --- | ---: | ---: | ---: | ---: | ---: |\n");
    lines.values().stream()
        .collect(groupingBy(line -> line.row.face(), LinkedHashMap::new, toList()))
        .forEach((face, own) -> text.append(summary(face, own)));
    text.append(summary("all", List.copyOf(lines.values())));
    text.append("\n| ms | keys | Quorate | peer | ratio | keys | Quorate | peer | ratio |\n");
    text.append("| --- |").append(" ---: |".repeat(8)).append('\n');
    for (var line : lines.values().stream().sorted(comparingDouble(Line::worst)).toList()) {
      text.append("| ").append(line.title);
      text.append(line.isTooSteep() ? " **grows faster than its work** |" : " |");
      for (var time : line.times) {
        text.append(
            format(" %,d | %.2f | %.2f | %.2f |", time.keys, time.ours, time.theirs, time.ratio()));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private static String summary(String face, List<Line> lines) {
    var all = ratios(lines.stream());
    var scans = ratios(lines.stream().filter(line -> line.row.kind() != Row.Kind.CONSTANT));
    return format(
        "| %s | %d | %.2f | %s | %.2f | %d |\n",
        face,
        all.size(),
        Table.median(all),
        scans.isEmpty() ? "–" : format("%.2f", Table.median(scans)),
        Collections.min(all),
        all.stream().filter(ratio -> ratio < LOSES_BELOW).count());
  }

  private static List<Double> ratios(Stream<Line> lines) {
    return lines.flatMap(line -> line.times.stream()).map(Time::ratio).toList();
  }

  @FormatMethod
  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
