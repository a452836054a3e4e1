package io.quorate.cli.compare;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// All results of one run of `compare`.
///
/// @param protocols the names of the protocols, in display order
/// @param recommendation null if the user has given no regions
public record Figures(
    Setting setting,
    List<String> protocols,
    List<Metric> metrics,
    List<PartitionFigure> partitions,
    @Nullable Recommendation recommendation) {
  /// The parameters and the environment of the run.
  ///
  /// @param command the command line that repeats the run
  /// @param nodes sizes of the simulated clusters
  /// @param rounds how often each protocol was measured with real processes, or 0 if that part was
  ///   skipped
  /// @param machine a description with cores, Java version and file system
  public record Setting(
      String command, List<Integer> nodes, long seeds, long seed, int rounds, String machine) {}

  public Figures {
    protocols = List.copyOf(protocols);
    metrics = List.copyOf(metrics);
    partitions = List.copyOf(partitions);
  }

  /// The metrics of one measure, one per number of nodes.
  public List<Metric> of(Measure measure) {
    return metrics.stream().filter(metric -> metric.measure() == measure).toList();
  }
}
