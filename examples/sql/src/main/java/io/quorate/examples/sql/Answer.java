package io.quorate.examples.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What the database answers to a statement. It is immutable.
public sealed interface Answer {
  /// The answer for people.
  List<String> lines();

  /// The statement has changed this number of rows.
  record Changed(long count) implements Answer {
    @Override
    public List<String> lines() {
      return List.of(count == 0 ? "done" : count + (count == 1 ? " row" : " rows") + " changed");
    }
  }

  /// The statement is not valid, or it violates a constraint.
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
