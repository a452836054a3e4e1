package io.quorate.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A published table without its values. `docs/benchmarks/tables.txt` describes the format.
///
/// @param lines lines of Markdown, with each [Figure] in braces
record TableLayout(List<String> lines) {
  private static final String CELLS = "cells: ";
  private static final Pattern FIGURE = Pattern.compile("\\{([^{}]*)}");

  /// The layouts in a file, by the heading of their section.
  static Map<String, TableLayout> parseAll(String text) {
    var layouts = new LinkedHashMap<String, TableLayout>();
    for (var section : text.split("(?m)^(?=#)", -1)) {
      if (section.startsWith("#")) {
        var lines = section.lines().filter(line -> !line.isBlank()).toList();
        if (layouts.put(lines.getFirst(), parse(lines)) != null) {
          throw new IllegalArgumentException("\"%s\" has two layouts".formatted(lines.getFirst()));
        }
      }
    }
    return layouts;
  }

  private static TableLayout parse(List<String> section) {
    if (section.size() < 4 || !section.get(2).startsWith(CELLS)) {
      throw new IllegalArgumentException(
          "the layout of \"%s\" needs the column titles, a line \"%s…\" and a row"
              .formatted(section.getFirst(), CELLS));
    }
    var titles = section.get(1);
    int columns = columns(titles);
    var lines = new ArrayList<>(List.of(titles, "| --- |" + " ---: |".repeat(columns - 1)));
    var cells = "";
    for (var line : section.subList(2, section.size())) {
      if (line.startsWith(CELLS)) {
        cells = line.substring(CELLS.length());
        if (FIGURE.matcher(cells).replaceAll("").matches(".*[{}].*")) {
          throw new IllegalArgumentException(
              "the line \"%s\" of the layout has an unmatched brace".formatted(line));
        }
        continue;
      }
      var row = line.split(" = ", 2);
      var filled = "| %s | %s |".formatted(row[0], cells.replace("*", row[row.length - 1]));
      if (row.length < 2 || columns(filled) != columns) {
        throw new IllegalArgumentException(
            "the line \"%s\" of the layout must be TITLE = ROW, with a cell for each column"
                .formatted(line));
      }
      lines.add(filled);
    }
    return new TableLayout(lines);
  }

  private static int columns(String line) {
    return line.split("\\|", -1).length - 2;
  }

  /// Returns the table as Markdown, with the values of a run filled in.
  ///
  /// @throws Figure.NotMeasuredException if the run has no value for one of the figures
  String filledFrom(Table run) {
    return FIGURE
        .matcher(String.join("\n", lines) + "\n")
        .replaceAll(figure -> Figure.parse(figure.group(1)).in(run));
  }
}
