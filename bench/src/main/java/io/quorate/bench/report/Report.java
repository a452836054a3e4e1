package io.quorate.bench.report;

import static java.util.stream.Collectors.joining;

import io.quorate.bench.systems.Contender.Product;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// The results as text: for each row, column and system the median, minimum and maximum, and the
/// ratios of the medians. Rows with different columns or systems get tables of their own.
public final class Report {
  /// The prefix of the names of the rows that show how the time of a count depends on the size of
  /// its range.
  public static final String COUNT_OF_RANGE = "count a range of ";

  /// The prefix of the names of the rows of the scene `clients`.
  public static final String JAVA_CLIENT = "Java client, ";

  /// The prefix of the names of the rows of the scene `trees`.
  public static final String ZOOKEEPER_CLIENT = "ZooKeeper's client, ";

  private static final String MISSING = "–";

  private final List<Table> parts;

  public Report(Table table) {
    var plain = table.filter(sample -> sample.column() == Column.NONE && !WarmUpPlot.isLap(sample));
    parts =
        Stream.of(objects(table), clients(table), withColumns(table, ZOOKEEPER_CLIENT), plain)
            .filter(part -> !part.samples().isEmpty())
            .toList();
  }

  /// Returns a table with only the measurements of the scenes `objects` and `small`.
  static Table objects(Table table) {
    return table.filter(each ->
        each.column() != Column.NONE
            && !each.row().startsWith(JAVA_CLIENT)
            && !each.row().startsWith(ZOOKEEPER_CLIENT));
  }

  /// Returns a table with only the measurements of the scene `clients`.
  static Table clients(Table table) {
    return withColumns(table, JAVA_CLIENT);
  }

  private static Table withColumns(Table table, String prefix) {
    return table.filter(each -> each.column() != Column.NONE && each.row().startsWith(prefix));
  }

  public String markdown() {
    return layOut(Report::asMarkdown);
  }

  @Override
  public String toString() {
    return layOut(Report::aligned);
  }

  private String layOut(Function<List<List<String>>, String> layout) {
    return parts.stream().map(Report::cells).map(layout).collect(joining("\n"));
  }

  private static List<List<String>> cells(Table table) {
    var lines = new ArrayList<List<String>>();
    lines.add(titles(table));
    var columns = table.columns();
    var peers = table.peers();
    for (var row : table.rowNames()) {
      var line = new ArrayList<>(List.of(row));
      for (var column : columns) {
        var ours = table.in(column).values(row, Product.QUORATE);
        line.add(cell(ours));
        for (var peer : peers) {
          line.add(cell(table.in(column).values(row, peer)));
          if (hasRatio(peer, peers)) {
            var compared = peer.isEtcd() ? table.in(column).betterEtcd(row) : peer;
            line.add(ratio(row, column, ours, table.in(column).values(row, compared)));
          }
        }
      }
      lines.add(line);
    }
    return lines;
  }

  private static List<String> titles(Table table) {
    var titles = new ArrayList<>(List.of(""));
    for (var column : table.columns()) {
      boolean isPlain = column == Column.NONE;
      titles.add((isPlain ? "" : column.label + ": ") + Product.QUORATE.title);
      for (var peer : table.peers()) {
        titles.add(peer.title);
        if (hasRatio(peer, table.peers())) {
          boolean hasTwoModes = peer == Product.ETCD_MLOCK && table.peers().contains(Product.ETCD);
          var compared = hasTwoModes ? "the better etcd" : peer.title;
          titles.add(
              isPlain ? "Quorate / " + compared : hasTwoModes ? "ratio to the better" : "ratio");
        }
      }
    }
    return titles;
  }

  /// Whether the report prints a ratio after the results of the given system. If etcd was measured
  /// both with and without `--memory-mlock`, the two modes share one ratio, which is printed after
  /// the second.
  private static boolean hasRatio(Product peer, List<Product> peers) {
    return peer != Product.ETCD || !peers.contains(Product.ETCD_MLOCK);
  }

  private static String cell(List<Double> values) {
    if (values.isEmpty()) {
      return MISSING;
    }
    var middle = Table.number(Table.median(values));
    var lowest = Table.number(Collections.min(values));
    var highest = Table.number(Collections.max(values));
    return values.size() == 1 ? middle : "%s (%s–%s)".formatted(middle, lowest, highest);
  }

  /// Formats the ratio of Quorate's median to a peer's. A row in [Column#NONE] gets the plain
  /// quotient, because it is not known whether a higher value is better in such a row.
  private static String ratio(String row, Column column, List<Double> ours, List<Double> theirs) {
    if (ours.isEmpty() || theirs.isEmpty()) {
      return MISSING;
    }
    double our = Table.median(ours);
    double their = Table.median(theirs);
    double ratio = column == Column.NONE ? our / their : Table.timesAsGood(row, our, their);
    return Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2f", ratio) : MISSING;
  }

  private static String asMarkdown(List<List<String>> lines) {
    var text = new StringBuilder();
    for (int i = 0; i < lines.size(); i++) {
      text.append("| ").append(String.join(" | ", lines.get(i))).append(" |\n");
      if (i == 0) {
        text.append("| --- |").append(" ---: |".repeat(lines.get(i).size() - 1)).append('\n');
      }
    }
    return text.toString();
  }

  private static String aligned(List<List<String>> lines) {
    var widths = new int[lines.getFirst().size()];
    for (var line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], line.get(i).length());
      }
    }
    var text = new StringBuilder();
    for (var line : lines) {
      for (int i = 0; i < widths.length; i++) {
        var padding = " ".repeat(widths[i] - line.get(i).length());
        text.append(i == 0 ? line.get(i) + padding : "  " + padding + line.get(i));
      }
      text.append('\n');
    }
    return text.toString();
  }
}
