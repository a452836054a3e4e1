package io.quorate.bench.report;

import io.quorate.bench.systems.Contender.Product;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// One figure in a cell of a published table.
///
/// @param system the system whose value is shown, or with which Quorate is compared; empty for
///   whichever of etcd's two modes (with and without `--memory-mlock`) is better in this row
record Figure(Kind kind, Optional<Product> system, Column column, String row) {
  enum Kind {
    MEDIAN,
    /// The median, with the lowest and the highest value in brackets.
    RANGE,
    /// The ratio of the medians of Quorate and the other system. It is above 1 if Quorate's median
    /// is better.
    RATIO
  }

  private static final String BETTER_ETCD = "better-etcd";
  private static final Pattern SYNTAX =
      Pattern.compile("(median|range|ratio) (\\S+) (?:(first minutes|warm): )?(.+)");

  /// Parses the description of a figure.
  ///
  /// @param text a description such as `range etcd warm: count the keys: ms`
  static Figure parse(String text) {
    var parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "{%s} must have median, range or ratio, then a system, and then a row".formatted(text));
    }
    var system = Product.withLabel(parts.group(2));
    if (system.isEmpty() && !parts.group(2).equals(BETTER_ETCD)) {
      throw new IllegalArgumentException("{%s} has an unknown system".formatted(text));
    }
    return new Figure(
        Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
        system,
        Optional.ofNullable(parts.group(3)).flatMap(Column::withLabel).orElse(Column.NONE),
        parts.group(4));
  }

  /// Returns the text of this figure with the values of the given run.
  ///
  /// @throws NotMeasuredException if the run has no value for this figure
  String in(Table run) {
    var values = values(run, system.orElseGet(() -> run.in(column).betterEtcd(row)));
    double median = Table.median(values);
    double lowest = Collections.min(values);
    double highest = Collections.max(values);
    if (kind == Kind.RATIO) {
      double ours = Table.median(values(run, Product.QUORATE));
      return rounded(Table.timesAsGood(row, ours, median), 3);
    }
    return kind == Kind.MEDIAN || lowest == highest
        ? rounded(median, 1)
        : "%s (%s–%s)".formatted(rounded(median, 1), rounded(lowest, 1), rounded(highest, 1));
  }

  private List<Double> values(Table run, Product product) {
    var values = run.in(column).values(row, product);
    if (values.isEmpty()) {
      var prefix = column == Column.NONE ? "" : column.label + ": ";
      throw new NotMeasuredException("\"%s%s\" of %s".formatted(prefix, row, product.label));
    }
    return values;
  }

  /// Formats a value with fewer decimals the larger it is.
  ///
  /// @param fineLimit values below this limit get two decimals
  private static String rounded(double value, int fineLimit) {
    var format = value == 0 || value >= 20 ? "%,.0f" : value < fineLimit ? "%.2f" : "%.1f";
    return String.format(Locale.ROOT, format, value);
  }

  /// Thrown if a run lacks a measurement that a figure needs. The message names that measurement.
  static final class NotMeasuredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotMeasuredException(String measurement) {
      super(measurement);
    }
  }
}
