package io.quorate.cli.compare;

import io.quorate.simulation.experiment.ReadOption;
import io.quorate.simulation.world.Regions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An assignment of a group's voters to regions.
///
/// @param voters the region of each voter; the first one leads
record Layout(Demand demand, List<Integer> voters) {
  private static final double MILLISECOND = 1e6;

  /// Returns the layout whose calls are fastest, as estimated from the round-trip times, among the
  /// layouts that survive the loss of the most regions. A voter near the leader breaks a tie,
  /// because it shortens a fail-over.
  static Layout best(Demand demand, int size, ReadOption reads) {
    int regions = demand.names().size();
    return spreads(List.of(), size, regions, Math.ceilDiv(size, Math.min(regions, 3)))
        .filter(Layout::isEven)
        .flatMap(voters -> voters.stream().distinct().map(leader -> led(demand, voters, leader)))
        .min(
            Comparator.comparingInt((Layout each) -> Choice.vital(each.voters).size())
                .thenComparingLong(each -> Math.round(each.estimate(reads) * 1e3))
                .thenComparingInt(each -> -Collections.frequency(each.voters, each.voters.get(0))))
        .orElseThrow();
  }

  /// All ways to extend a list of voters to `size`, with their regions in ascending order, and at
  /// most `most` voters in each region.
  private static Stream<List<Integer>> spreads(
      List<Integer> voters, int size, int regions, int most) {
    if (voters.size() == size) {
      return Stream.of(voters);
    }
    return IntStream.range(voters.isEmpty() ? 0 : voters.getLast(), regions)
        .filter(region -> Collections.frequency(voters, region) < most)
        .mapToObj(region -> Stream.concat(voters.stream(), Stream.of(region)).toList())
        .flatMap(more -> spreads(more, size, regions, most));
  }

  /// Whether the voters are spread evenly over their regions, as a real cluster spreads them over
  /// the zones of a group.
  private static boolean isEven(List<Integer> voters) {
    var counts =
        voters.stream().mapToInt(each -> Collections.frequency(voters, each)).summaryStatistics();
    return counts.getMax() - counts.getMin() <= 1;
  }

  private static Layout led(Demand demand, List<Integer> voters, int leader) {
    var ordered = new ArrayList<>(voters);
    Collections.swap(ordered, 0, voters.indexOf(leader));
    return new Layout(demand, ordered);
  }

  /// Returns the round-trip times between the voters, as a `Regions` in which each voter is a
  /// region of its own.
  Regions distances() {
    return demand.regions().select(voters);
  }

  private double estimate(ReadOption reads) {
    var distances = distances();
    double delay = reads.delayMillis(distances) * MILLISECOND;
    var times =
        times(
            node -> reads.ofGet(distances, node),
            node -> distances.ofPut(node, 0, voters.size()) + delay);
    return Choice.mean(times, each -> each.call(demand));
  }

  /// Returns the latencies of reads and writes for each region, assuming that its clients call the
  /// nearest voter.
  ///
  /// @param get the latency of a get at a voter, in nanoseconds
  /// @param put the latency of a put at a voter, in nanoseconds
  List<Choice.Times> times(IntToDoubleFunction get, IntToDoubleFunction put) {
    var times = new ArrayList<Choice.Times>();
    for (int region = 0; region < demand.names().size(); region++) {
      int from = region;
      Comparator<Integer> byDistance =
          Comparator.comparingLong(to -> demand.regions().between(from, to));
      int nearest = voters.contains(from) ? from : Collections.min(voters, byDistance);
      long way = demand.regions().between(from, nearest);
      times.add(
          new Choice.Times(
              demand.names().get(from),
              demand.names().get(nearest),
              demand.clients().get(from),
              (way + get.applyAsDouble(voters.indexOf(nearest))) / MILLISECOND,
              (way + put.applyAsDouble(voters.indexOf(nearest))) / MILLISECOND));
    }
    return times;
  }
}
