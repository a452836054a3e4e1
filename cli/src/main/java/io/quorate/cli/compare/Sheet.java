package io.quorate.cli.compare;

import io.quorate.cli.compare.Measure.Part;
import java.util.ArrayList;
import java.util.List;

/// A table of figures, which is shown both in the terminal and on the HTML page.
///
/// @param heads the column titles
public record Sheet(String title, List<String> heads, List<List<String>> rows) {

  /// The tables of all figures of a run.
  public static List<Sheet> of(Figures figures) {
    var sheets = new ArrayList<Sheet>();
    if (figures.recommendation() != null) {
      sheets.add(figures.recommendation().ranking());
    }
    for (var part : Part.values()) {
      var sheet = of(figures, part);
      if (!sheet.rows.isEmpty()) {
        sheets.add(sheet);
      }
    }
    figures.partitions().stream()
        .map(PartitionFigure::nodes)
        .distinct()
        .forEach(nodes -> sheets.add(ofPartitions(figures, nodes)));
    return sheets;
  }

  static Sheet of(Figures figures, Part part) {
    boolean sizes =
        figures.metrics().stream()
            .anyMatch(metric -> metric.measure().part() == part && metric.nodes() > 0);
    var heads = new ArrayList<>(List.of("MEASURE", "UNIT"));
    if (sizes) {
      heads.add("NODES");
    }
    figures.protocols().forEach(heads::add);
    var rows = new ArrayList<List<String>>();
    for (var metric : figures.metrics()) {
      if (metric.measure().part() == part) {
        var row = new ArrayList<>(List.of(metric.measure().title(), metric.measure().unit()));
        if (sizes) {
          row.add(String.valueOf(metric.nodes()));
        }
        metric.of().values().forEach(samples -> row.add(ResultFormatter.spread(samples)));
        rows.add(row);
      }
    }
    return new Sheet(part.title(), heads, rows);
  }

  static Sheet ofPartitions(Figures figures, int nodes) {
    var heads = new ArrayList<>(List.of("PARTITION"));
    figures.protocols().forEach(heads::add);
    var rows = new ArrayList<List<String>>();
    var kinds =
        figures.partitions().stream()
            .filter(each -> each.nodes() == nodes)
            .map(PartitionFigure::partition)
            .distinct()
            .toList();
    for (var kind : kinds) {
      var row = new ArrayList<>(List.of(kind.label()));
      figures.partitions().stream()
          .filter(each -> each.nodes() == nodes && each.partition() == kind)
          .forEach(each -> row.add(cell(each)));
      rows.add(row);
    }
    return new Sheet(
        "Partitions of %s nodes, simulated: runs in which writes resumed within four election timeouts, longest pause, nodes that answer, new leaders/terms (medians)"
            .formatted(nodes),
        heads,
        rows);
  }

  /// Formats the results of one kind of partition as a table cell, such as `24/24 1.08 s 2/3 1/1`.
  /// The figures are in the order in which the table's title names them.
  private static String cell(PartitionFigure figure) {
    if (!figure.partition().leavesQuorum(figure.nodes())) {
      return "no majority";
    }
    return "%s/%s %s %s/%s %s/%s"
        .formatted(
            figure.inTime(),
            figure.runs(),
            ResultFormatter.seconds(figure.gap().median()),
            ResultFormatter.number(figure.answering().median()),
            figure.nodes(),
            ResultFormatter.number(figure.leaderships().median()),
            ResultFormatter.number(figure.terms().median()));
  }
}
