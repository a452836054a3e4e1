package io.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A text table with aligned columns.
public final class Table {
  private static final Pattern NUMBER = Pattern.compile("(-?[0-9.]+( ([KMG]i)?B)?)?");

  /// The greatest width of a column. Without this limit, one long value would pad every other line
  /// to its length.
  private static final int MAX_WIDTH = 1_000;

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... heads) {
    rows.add(List.of(heads));
  }

  public void row(Object... cells) {
    var row = new ArrayList<String>();
    for (var cell : cells) {
      row.add(String.valueOf(cell));
    }
    rows.add(row);
  }

  /// Returns the lines of the table, without line ends. Numbers are right-aligned.
  public List<String> lines() {
    int columns = rows.getFirst().size();
    var widths = new int[columns];
    for (var row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], Math.min(width(row.get(i)), MAX_WIDTH));
      }
    }
    var areNumbers = IntStream.range(0, columns).mapToObj(this::isNumber).toList();
    var lines = new ArrayList<String>();
    for (var row : rows) {
      var line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        var cell = row.get(i);
        var padding = " ".repeat(Math.max(0, widths[i] - width(cell)));
        line.append(i == 0 ? "" : "  ").append(areNumbers.get(i) ? padding + cell : cell + padding);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  private boolean isNumber(int column) {
    return rows.stream().skip(1).allMatch(row -> NUMBER.matcher(row.get(column)).matches());
  }

  private static int width(String cell) {
    return cell.codePointCount(0, cell.length());
  }

  /// Formats a size, such as `1.5 MiB`.
  public static String bytes(long count) {
    if (count < 1 << 10) {
      return count + " B";
    }
    if (count < 1 << 20) {
      return in("KiB", count / 1024.0);
    }
    return count < 1 << 30 ? in("MiB", count / 1048576.0) : in("GiB", count / 1073741824.0);
  }

  private static String in(String unit, double count) {
    return String.format(Locale.ROOT, "%.1f %s", count, unit);
  }
}
