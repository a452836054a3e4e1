package io.quorate.bench;

import io.quorate.api.errors.WriteLimits;
import io.quorate.bench.report.GrowthPlot;
import io.quorate.bench.report.GrowthTable;
import io.quorate.bench.report.GrowthTable.Series;
import io.quorate.consensus.raft.Raft;
import io.quorate.simulation.experiment.Growth;
import io.quorate.simulation.experiment.Growth.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs the experiment [Growth] for several sizes, prints a table, and draws a plot.
@Command(
    name = "bench/growth",
    description =
        "Counts the messages, bytes and flushes of the busiest node in simulated clusters with the"
            + " same load per node.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class GrowthCommand implements Callable<Integer> {
  private static final int REPLICAS = 3;
  private static final long NANOS = 2_000_000_000L;

  /// The largest cluster that is also simulated without placement. A larger one would take too long
  /// to simulate.
  private static final int MAX_UNPLACED = 9;

  @Option(names = "--nodes", split = ",", paramLabel = "N", description = "Sizes of the cluster.")
  List<Integer> sizes = List.of(3, 9, 27, 51);

  @Option(names = "--seeds", paramLabel = "N", description = "Runs of each size.")
  int seeds = 3;

  @Option(names = "--plot", paramLabel = "FILE", description = "Where the plot is saved.")
  Path plot = Path.of("target/bench/growth.svg");

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new GrowthCommand()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    if (seeds < 1 || sizes.stream().anyMatch(n -> n < REPLICAS || n > WriteLimits.MAX_NODES)) {
      System.err.printf(
          "bench: give at least one seed, and sizes of %s to %s nodes%n",
          REPLICAS, WriteLimits.MAX_NODES);
      return 2;
    }
    Files.createDirectories(plot.toAbsolutePath().getParent());
    var table = new GrowthTable();
    for (int seed = 1; seed <= seeds; seed++) {
      for (int nodes : sizes) {
        System.err.printf("seed %s of %s: %s nodes%n", seed, seeds, nodes);
        measure(seed, nodes, table);
      }
    }
    System.out.print(table.markdown());
    Files.writeString(plot, GrowthPlot.draw(table).toString());
    System.err.println("The plot is in " + plot);
    return 0;
  }

  private static void measure(int seed, int nodes, GrowthTable table) {
    var placed = new Growth(seed, nodes, Raft.PROTOCOL, REPLICAS);
    table.add(Series.IDLE, nodes, placed.measure(Load.NONE, NANOS));
    table.add(Series.AT_A_REPLICA, nodes, placed.measure(Load.AT_A_REPLICA, NANOS));
    table.add(Series.AT_ANY_NODE, nodes, placed.measure(Load.AT_ANY_NODE, NANOS));
    if (nodes <= MAX_UNPLACED) {
      var unplaced = new Growth(seed, nodes, Raft.PROTOCOL, 0);
      table.add(Series.UNPLACED, nodes, unplaced.measure(Load.AT_ANY_NODE, NANOS));
    }
  }
}
