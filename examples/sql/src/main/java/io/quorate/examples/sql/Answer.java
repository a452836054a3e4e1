package io.quorate.examples.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What the database answers to a statement. It is immutable.
public sealed interface Answer {
  /// Formats the answer as human-readable lines.
  List<String> lines();

  /// The answer to a statement that has changed `count` rows.
  record Changed(long count) implements Answer {
    @Override
    public List<String> lines() {
      return List.of(count == 0 ? "done" : count + (count == 1 ? " row" : " rows") + " changed");
    }
  }

  /// The answer to a statement that is not valid, or that violates a constraint.
  record Refused(String reason) implements Answer {
    @Override
    public List<String> lines() {
      return List.of("refused: " + reason);
    }
  }

  /// The result of a query, with each value as text.
  record Rows(List<String> columns, List<List<String>> rows) implements Answer {
    public Rows {
      columns = List.copyOf(columns);
      rows = rows.stream().map(List::copyOf).toList();
    }

    @Override
    public List<String> lines() {
      var table = new ArrayList<>(List.of(columns));
      table.addAll(rows);
      var format =
          IntStream.range(0, columns.size())
              .map(i -> table.stream().mapToInt(row -> row.get(i).length()).reduce(1, Math::max))
              .mapToObj(width -> "%-" + width + "s")
              .collect(Collectors.joining(" | ", "| ", " |"));
      return table.stream().map(row -> String.format(Locale.ROOT, format, row.toArray())).toList();
    }
  }
}
