package io.quorate.bench.counts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The work per call, for each kind of call. NaN stands for work that could not be counted.
final class Counts {
  private static final String HEADER =
      Arrays.stream(Work.values())
          .map(work -> work.title)
          .collect(Collectors.joining("\t", "call\t", ""));

  private final Map<String, Map<Work, Double>> byCall = new LinkedHashMap<>();

  void put(String call, Map<Work, Double> work) {
    byCall.put(call, work);
  }

  /// Parses counts from tab-separated text.
  ///
  /// @throws IllegalArgumentException if the text is not the result of [#toTsv]
  static Counts ofTsv(String text) {
    var lines = text.lines().toList();
    if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
      throw new IllegalArgumentException("its first line must be: " + HEADER);
    }
    var counts = new Counts();
    for (var line : lines.subList(1, lines.size())) {
      var cells = List.of(line.split("\t", -1));
      if (cells.size() != 1 + Work.values().length) {
        throw new IllegalArgumentException("this line lacks cells, or has too many: " + line);
      }
      var work = new EnumMap<Work, Double>(Work.class);
      for (var each : Work.values()) {
        work.put(each, Double.parseDouble(cells.get(1 + work.size())));
      }
      counts.put(cells.getFirst(), work);
    }
    return counts;
  }

  String toTsv() {
    var text = new StringBuilder(HEADER).append('\n');
    for (var call : byCall.keySet()) {
      text.append(call);
      for (var work : Work.values()) {
        text.append('\t').append(number(of(call, work), ""));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private double of(String call, Work work) {
    return byCall.getOrDefault(call, Map.of()).getOrDefault(work, Double.NaN);
  }

  private static String number(double value, String grouping) {
    return String.format(Locale.ROOT, "%" + grouping + (value >= 100 ? ".0f" : ".1f"), value);
  }

  private static String shown(double value) {
    return Double.isNaN(value) ? "–" : number(value, ",");
  }

  /// Formats the counts as a table for the terminal. Each count is followed by its value from
  /// `before` in parentheses.
  String table(Counts before) {
    var text = new StringBuilder("%-14s".formatted("per call"));
    Arrays.stream(Work.values()).forEach(work -> text.append("%22s".formatted(work.title)));
    for (var call : byCall.keySet()) {
      text.append("%n%-14s".formatted(call));
      for (var work : Work.values()) {
        text.append(
            "%22s"
                .formatted(
                    "%s (%s)".formatted(shown(of(call, work)), shown(before.of(call, work)))));
      }
    }
    return text.toString();
  }

  /// Returns one line of text for each count that has risen since `before`.
  List<String> risesSince(Counts before) {
    var lines = new ArrayList<String>();
    for (var call : byCall.keySet()) {
      for (var work : Work.values()) {
        if (work.hasRisen(before.of(call, work), of(call, work))) {
          lines.add(
              "%s: the %s have risen from %s to %s"
                  .formatted(
                      call, work.title, shown(before.of(call, work)), shown(of(call, work))));
        }
      }
    }
    return lines;
  }
}
