package io.quorate.cli.compare;

import io.quorate.simulation.world.Regions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// The user's regions, and the calls that come from them.
///
/// @param names the names of the regions
/// @param clients the share of the calls that come from each region; their sum is 1
/// @param writes the share of the calls that are writes; the others are linearizable reads
public record Demand(
    List<String> names, Regions regions, List<Double> clients, double writes, int writesPerSecond) {

  /// Sorts the regions by their distances and clients, so that no figure depends on the order in
  /// which the user has typed them.
  Demand sorted() {
    var order =
        IntStream.range(0, names.size())
            .boxed()
            .sorted(
                Comparator.comparing(this::roundTripsFrom, Arrays::compare)
                    .thenComparing(clients::get)
                    .thenComparing(names::get))
            .toList();
    return new Demand(
        order.stream().map(names::get).toList(),
        regions.select(order),
        order.stream().map(clients::get).toList(),
        writes,
        writesPerSecond);
  }

  private long[] roundTripsFrom(int region) {
    var all = IntStream.range(0, names.size());
    return all.mapToLong(other -> regions.between(region, other)).sorted().toArray();
  }
}
