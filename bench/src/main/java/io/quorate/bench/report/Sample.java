package io.quorate.bench.report;

import io.quorate.bench.systems.Contender.Product;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One measurement. A data file has a line for each, with tabs between the fields.
///
/// @param row the name of the row, which includes the unit
public record Sample(String row, Column column, Product system, int round, double value) {
  private static final String HEADER = "row\tcolumn\tsystem\tround\tvalue";

  public static void write(List<Sample> samples, Path file) throws IOException {
    var lines = new ArrayList<>(List.of(HEADER));
    samples.forEach(sample -> lines.add(sample.line()));
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, lines);
  }

  private String line() {
    return String.format(
        Locale.ROOT, "%s\t%s\t%s\t%d\t%.3f", row, column.label, system.label, round, value);
  }

  public static List<Sample> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(file + " is not a file");
    }
    var lines = Files.readAllLines(file);
    if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
      throw new IOException(file + " is not a data file: write one with --data");
    }
    var samples = new ArrayList<Sample>();
    for (int i = 1; i < lines.size(); i++) {
      try {
        samples.add(parse(lines.get(i)));
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "%s, line %s: expected a row, a column, a system, a round and a value, separated by tabs"
                .formatted(file, i + 1),
            e);
      }
    }
    return samples;
  }

  private static Sample parse(String line) {
    var fields = line.split("\t", -1);
    if (fields.length != 5) {
      throw new IllegalArgumentException(line);
    }
    var column = Column.withLabel(fields[1]).orElseThrow(() -> new IllegalArgumentException(line));
    var system = Product.withLabel(fields[2]).orElseThrow(() -> new IllegalArgumentException(line));
    double value = new BigDecimal(fields[4]).doubleValue(); // `BigDecimal` refuses NaN and Infinity
    return new Sample(fields[0], column, system, Integer.parseInt(fields[3]), value);
  }
}
