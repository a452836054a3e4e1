package io.quorate.bench;

import io.quorate.bench.Contender.Product;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The results: for each row and system the median, minimum and maximum, and the ratios of the
/// medians.
final class Table {
  private final Map<String, Map<Product, List<Double>>> rows = new LinkedHashMap<>();
  private final List<Sample> samples = new ArrayList<>();
  private final List<Product> peers;
  private int round = 1;

  /// @param peers the systems that Quorate is compared with
  Table(List<Product> peers) {
    this.peers = peers;
  }

  /// A table of earlier measurements.
  static Table of(List<Sample> samples) {
    var peers = samples.stream().map(Sample::system).filter(system -> system != Product.QUORATE);
    var table = new Table(peers.distinct().sorted().toList());
    for (var sample : samples) {
      table.startRound(sample.round());
      table.add(sample.row(), sample.system(), sample.value());
    }
    return table;
  }

  void startRound(int number) {
    round = number;
  }

  /// All measurements, in their order.
  List<Sample> samples() {
    return List.copyOf(samples);
  }

  List<String> rowNames() {
    return List.copyOf(rows.keySet());
  }

  /// The measurements of a system in a row, in their order.
  List<Double> values(String row, Product system) {
    return rows.getOrDefault(row, Map.of()).getOrDefault(system, List.of());
  }

  /// Adds a measurement, and prints it as progress.
  void report(String row, Product system, double value) {
    System.err.printf("  %-72s %10s%n", row, number(value));
    add(row, system, value);
  }

  void add(String row, Product system, double value) {
    samples.add(new Sample(row, system, round, value));
    rows.computeIfAbsent(row, name -> new EnumMap<>(Product.class))
        .computeIfAbsent(system, each -> new ArrayList<>())
        .add(value);
  }

  static double median(List<Double> values) {
    var sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  private static String number(double value) {
    return value < 20
        ? String.format(Locale.ROOT, "%.2f", value)
        : String.format(Locale.ROOT, "%,.0f", value);
  }

  private static String cell(List<Double> values) {
    if (values.isEmpty()) {
      return "–";
    }
    var middle = number(median(values));
    return values.size() == 1
        ? middle
        : "%s (%s–%s)"
            .formatted(middle, number(Collections.min(values)), number(Collections.max(values)));
  }

  private static String ratio(List<Double> mine, List<Double> theirs) {
    return mine.isEmpty() || theirs.isEmpty() || median(theirs) == 0
        ? "–"
        : String.format(Locale.ROOT, "%.2f", median(mine) / median(theirs));
  }

  private List<List<String>> cells() {
    var lines = new ArrayList<List<String>>();
    var titles = new ArrayList<>(List.of("", "Quorate"));
    peers.forEach(peer -> titles.addAll(List.of(peer.label, "ratio")));
    lines.add(titles);
    rows.forEach((row, values) -> {
      var quorate = values.getOrDefault(Product.QUORATE, List.of());
      var line = new ArrayList<>(List.of(row, cell(quorate)));
      for (var peer : peers) {
        var other = values.getOrDefault(peer, List.of());
        line.addAll(List.of(cell(other), ratio(quorate, other)));
      }
      lines.add(line);
    });
    return lines;
  }

  String markdown() {
    var text = new StringBuilder();
    var lines = cells();
    for (int i = 0; i < lines.size(); i++) {
      text.append("| ").append(String.join(" | ", lines.get(i))).append(" |\n");
      if (i == 0) {
        text.append("| --- |").append(" ---: |".repeat(lines.get(i).size() - 1)).append('\n');
      }
    }
    return text.toString();
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    for (var line : cells()) {
      text.append("%-58s".formatted(line.get(0)));
      for (int i = 1; i < line.size(); i++) {
        text.append((i > 1 && i % 2 == 1 ? " %8s" : " %28s").formatted(line.get(i)));
      }
      text.append(System.lineSeparator());
    }
    return text.toString();
  }
}
