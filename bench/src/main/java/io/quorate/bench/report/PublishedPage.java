package io.quorate.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes the tables of `BENCHMARKS.md` from the layout and the data files in the folder
/// `benchmarks` beside it. The rest of the page stays as it is.
public final class PublishedPage {
  private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\\n)+");

  private final Path page;
  private final Path folder;

  public PublishedPage(Path docs) {
    page = docs.resolve("BENCHMARKS.md");
    folder = docs.resolve("benchmarks");
  }

  /// Rewrites the tables of the page. The page stays unchanged unless all of its tables can be
  /// written.
  ///
  /// @throws IllegalArgumentException if the page, the layout and the data do not match
  public void update() throws IOException {
    Files.writeString(page, updatedText());
  }

  String updatedText() throws IOException {
    var layoutFile = folder.resolve("tables.txt");
    var layouts = TableLayout.parseAll(Files.readString(layoutFile));
    var runs = runs();
    var text = new StringBuilder();
    for (var section : Files.readString(page).split("(?m)^(?=#+ )", -1)) {
      var heading = section.lines().findFirst().orElse("");
      text.append(
          TABLE
              .matcher(section)
              .replaceAll(_ -> {
                var layout = layouts.remove(heading);
                if (layout == null) {
                  throw new IllegalArgumentException(
                      "a table under \"%s\" has no layout: give it its own heading in the page and in %s"
                          .formatted(heading, layoutFile));
                }
                return Matcher.quoteReplacement(fill(heading, layout, runs));
              }));
    }
    if (!layouts.isEmpty()) {
      throw new IllegalArgumentException(
          "%s has no table under %s: add one, or remove the layout from %s"
              .formatted(page, layouts.keySet(), layoutFile));
    }
    return text.toString();
  }

  private Map<Path, Table> runs() throws IOException {
    var runs = new TreeMap<Path, Table>();
    try (var files = Files.newDirectoryStream(folder, "*.tsv")) {
      for (var file : files) {
        runs.put(file, Table.of(Sample.read(file)));
      }
    }
    return runs;
  }

  /// Returns a table's layout filled with measured values. All values of a table come from one data
  /// file, because different runs are not comparable.
  private String fill(String heading, TableLayout layout, Map<Path, Table> runs) {
    var filled = new TreeMap<Path, String>();
    var gaps = new StringBuilder();
    runs.forEach((file, run) -> {
      try {
        filled.put(file, layout.filledFrom(run));
      } catch (Figure.NotMeasuredException e) {
        gaps.append("\n  %s has no %s".formatted(file, e.getMessage()));
      }
    });
    if (filled.isEmpty()) {
      throw new IllegalArgumentException(
          "no data file in %s has all rows of \"%s\": measure them, or correct the layout%s"
              .formatted(folder, heading, gaps));
    }
    if (filled.size() > 1) {
      throw new IllegalArgumentException(
          "each of %s has all rows of \"%s\": delete the obsolete data"
              .formatted(filled.keySet(), heading));
    }
    return filled.firstEntry().getValue();
  }
}
