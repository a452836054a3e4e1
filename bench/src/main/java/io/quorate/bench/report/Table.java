package io.quorate.bench.report;

import io.quorate.bench.systems.Contender.Product;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The measurements of a run. Each instance reads and adds the measurements of one column, and
/// [#in] returns a view of another column. [Report] prints the measurements.
public final class Table {
  /// Matches the units of the rows in which a higher value is better.
  private static final Pattern RATE =
      Pattern.compile(": ((puts |pairs |hand-overs |MB )?per second|share of|rate relative)[^:]*$");

  private final List<Sample> samples;
  private final Column column;
  private final int round;

  public Table() {
    this(new ArrayList<>(), Column.NONE, 1);
  }

  private Table(List<Sample> samples, Column column, int round) {
    this.samples = samples;
    this.column = column;
    this.round = round;
  }

  /// A table of earlier measurements.
  public static Table of(List<Sample> samples) {
    return new Table(new ArrayList<>(samples), Column.NONE, 1);
  }

  /// Returns a view of the same measurements that reads and adds those of another column.
  public Table in(Column other) {
    return new Table(samples, other, round);
  }

  /// Returns a view of the same measurements that records new measurements under the given round.
  public Table inRound(int number) {
    return new Table(samples, column, number);
  }

  /// Returns a copy of the table with only the measurements that `isKept` accepts.
  public Table filter(Predicate<Sample> isKept) {
    return of(samples.stream().filter(isKept).toList());
  }

  /// The measurements of all columns, in their order.
  public List<Sample> samples() {
    return List.copyOf(samples);
  }

  /// The rows of all columns.
  List<String> rowNames() {
    return samples.stream().map(Sample::row).distinct().toList();
  }

  /// The columns that have measurements.
  List<Column> columns() {
    return samples.stream().map(Sample::column).distinct().sorted().toList();
  }

  /// The systems other than Quorate that have measurements.
  List<Product> peers() {
    var systems = samples.stream().map(Sample::system).distinct();
    return systems.filter(system -> system != Product.QUORATE).sorted().toList();
  }

  /// The measurements of a system in a row, in their order.
  List<Double> values(String row, Product system) {
    return samples.stream()
        .filter(each -> each.column() == column && each.system() == system)
        .filter(each -> each.row().equals(row))
        .map(Sample::value)
        .toList();
  }

  /// Adds a measurement, and prints it as progress.
  public void report(String row, Product system, double value) {
    System.err.printf("  %-72s %10s%n", row, number(value));
    add(row, system, value);
  }

  public void add(String row, Product system, double value) {
    samples.add(new Sample(row, column, system, round, value));
  }

  public static double median(List<Double> values) {
    var sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  /// Returns how many times better our value is than theirs, so the result is above 1 if ours is
  /// better. Rates should be high, and times and sizes low.
  static double timesAsGood(String row, double ours, double theirs) {
    return RATE.matcher(row).find() ? ours / theirs : theirs / ours;
  }

  /// Returns whichever of etcd's two modes, with or without `--memory-mlock`, has the better median
  /// in a row.
  Product betterEtcd(String row) {
    var plain = values(row, Product.ETCD);
    var locked = values(row, Product.ETCD_MLOCK);
    return !locked.isEmpty()
            && (plain.isEmpty() || timesAsGood(row, median(locked), median(plain)) > 1)
        ? Product.ETCD_MLOCK
        : Product.ETCD;
  }

  /// Returns a copy of the table in which each row keeps only the better of etcd's two modes (with
  /// or without `--memory-mlock`), listed as [Product#ETCD].
  Table withBetterEtcd() {
    var kept = new ArrayList<Sample>();
    for (var each : samples) {
      if (!each.system().isEtcd()) {
        kept.add(each);
      } else if (each.system() == in(each.column()).betterEtcd(each.row())) {
        kept.add(new Sample(each.row(), each.column(), Product.ETCD, each.round(), each.value()));
      }
    }
    return of(kept);
  }

  static String number(double value) {
    return String.format(Locale.ROOT, value < 20 ? "%.2f" : "%,.0f", value);
  }
}
