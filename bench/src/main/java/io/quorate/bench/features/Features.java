package io.quorate.bench.features;

import io.quorate.bench.load.Generator;
import io.quorate.bench.report.Table;
import io.quorate.bench.systems.Contender;
import io.quorate.bench.systems.Contender.Product;
import io.quorate.bench.systems.Ensemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Times each benchmark [Row] on stores of two sizes that differ tenfold, with small and with large
/// values, both freshly filled and after all keys have been rewritten. The systems run side by side
/// and take turns in each row, because the speed of a machine drifts.
public final class Features {
  /// The prefix of the names of this scene's rows in a data file.
  public static final String ROW = "features, ";

  private static final int SMALL_VALUE = 200;
  private static final int LARGE_VALUE = 3_000;

  /// How long the call of a row is repeated. The row's result is the median time of those calls.
  private static final Duration ROW_TIME = Duration.ofMillis(150);

  private static final int MIN_CALLS = 3;

  private final Table table;
  private final Pattern selected;
  private final Duration warmUp;
  private final Ranking ranking = new Ranking();

  public Features(Table table, Pattern selected, Duration warmUp) {
    this.table = table;
    this.selected = selected;
    this.warmUp = warmUp;
  }

  /// Measures the interfaces of etcd's API, and closes the clusters.
  ///
  /// @param commands the command-line tool of each cluster
  /// @param keys the number of keys in the largest data set with small values
  public void measureKeys(Contender ours, Contender peer, List<String> commands, int keys)
      throws Exception {
    try (var one = new KeySide(ours, commands.getFirst());
        var other = new KeySide(peer, commands.getLast())) {
      measure(List.of(one, other), keys, keys / 10);
    }
  }

  /// Measures the features of ZooKeeper's protocol, and closes the clusters.
  public void measureTrees(Ensemble ours, Ensemble peer, int znodes) throws Exception {
    try (var one = new TreeSide(Product.QUORATE, ours);
        var other = new TreeSide(Product.ZOOKEEPER, peer)) {
      measure(List.of(one, other), znodes, znodes);
    }
  }

  public Ranking ranking() {
    return ranking;
  }

  private void measure(List<Side> both, int smallValues, int largeValues) throws Exception {
    for (var side : both) {
      warmUp(side, new Data(smallValues / 100, SMALL_VALUE, false));
    }
    for (var fresh :
        List.of(
            new Data(smallValues / 10, SMALL_VALUE, false),
            new Data(smallValues, SMALL_VALUE, false),
            new Data(largeValues / 10, LARGE_VALUE, false),
            new Data(largeValues, LARGE_VALUE, false))) {
      for (var data : List.of(fresh, fresh.churned())) {
        if (rowsOf(both.getFirst(), data).isEmpty()) {
          continue;
        }
        System.err.println(data.title());
        for (var side : both) {
          if (!data.isChurned() || rowsOf(side, fresh).isEmpty()) {
            side.fill(fresh);
          }
          if (data.isChurned()) {
            side.churn(data);
          }
        }
        timeRows(both, data);
      }
    }
  }

  private List<Row> rowsOf(Side side, Data data) {
    return side.rows(data).stream()
        .filter(row -> selected.matcher(nameOf(row, data)).find())
        .toList();
  }

  private static String nameOf(Row row, Data data) {
    return row.name() + "; " + data.title();
  }

  /// Warms a system up by running its benchmark rows in turn, each for about the same time. The
  /// rows of the command-line tools are left out. etcd has no JIT compiler, so its warm-up is
  /// shorter, and only serves to warm up the clients.
  private void warmUp(Side side, Data data) throws Exception {
    System.err.println("warm-up of " + side.system().title);
    side.fill(data);
    var goesOn = Generator.during(side.system().isEtcd() ? warmUp.dividedBy(6) : warmUp);
    while (goesOn.test(0)) {
      side.churn(data);
      for (var row : side.rows(data.churned())) {
        if (!row.face().equals(CommandRows.FACE)) {
          millis(row);
        }
      }
    }
  }

  private void timeRows(List<Side> both, Data data) throws Exception {
    var ours = rowsOf(both.getFirst(), data);
    var theirs = rowsOf(both.getLast(), data);
    for (int i = 0; i < ours.size(); i++) {
      double our = millis(ours.get(i));
      double their = millis(theirs.get(i));
      var name = ROW + nameOf(ours.get(i), data) + ": ms";
      table.add(name, both.getFirst().system(), our);
      table.add(name, both.getLast().system(), their);
      System.err.printf(
          Locale.ROOT, "  %-44s %9.2f %9.2f %6.2f%n", ours.get(i).name(), our, their, their / our);
      ranking.add(ours.get(i), data, our, their);
    }
  }

  private static double millis(Row row) throws Exception {
    var times = new ArrayList<Double>();
    var goesOn = Generator.during(ROW_TIME);
    do {
      long start = System.nanoTime();
      row.call().run();
      times.add((System.nanoTime() - start) / 1e6);
    } while (row.kind() != Row.Kind.FIRST_SCAN && (times.size() < MIN_CALLS || goesOn.test(0)));
    return Table.median(times);
  }
}
