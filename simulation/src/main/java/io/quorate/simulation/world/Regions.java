package io.quorate.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Regions, and the round trips between them. The nodes are assigned to the regions round-robin, so
/// five nodes in three regions are 2+2+1. Nodes in the same region have no distance.
///
/// @param roundTrips in nanoseconds, for each pair of regions: a–b, a–c, b–c, a–d, b–d and so on
public record Regions(List<Long> roundTrips) {
  public Regions {
    roundTrips = List.copyOf(roundTrips);
    if (pairs(countOf(roundTrips.size())) != roundTrips.size()) {
      throw new IllegalArgumentException(
          "%s round trips fit no number of regions: give one for each pair, so 1, 3, 6, 10 and so on"
              .formatted(roundTrips.size()));
    }
  }

  public static Regions ofMillis(long... millis) {
    var nanos = new ArrayList<Long>();
    for (long each : millis) {
      nanos.add(each * 1_000_000);
    }
    return new Regions(nanos);
  }

  /// Draws two to five regions, with round trips from a tenth of `longest` up to it.
  public static Regions draw(Draw draw, long longest) {
    int count = draw.pick(List.of(2, 3, 3, 3, 5));
    return new Regions(
        IntStream.range(0, pairs(count))
            .mapToObj(_ -> draw.between(longest / 10, longest))
            .toList());
  }

  private static int pairs(int regions) {
    return regions * (regions - 1) / 2;
  }

  private static int countOf(int pairs) {
    int count = 2;
    while (pairs(count) < pairs) {
      count++;
    }
    return count;
  }

  public int count() {
    return countOf(roundTrips.size());
  }

  /// The name of a node's region: `a`, `b` and so on.
  public String nameOf(int node) {
    return Character.toString('a' + node % count());
  }

  /// The round trip between two nodes, by their numbers from 0.
  public long between(int one, int other) {
    int lower = Math.min(one % count(), other % count());
    int higher = Math.max(one % count(), other % count());
    return lower == higher ? 0 : roundTrips.get(pairs(higher) + lower);
  }

  /// Returns a selection of these regions, in the given order. A region may be listed several
  /// times, so that the caller can choose the region of each node.
  public Regions select(List<Integer> regions) {
    var selected = new ArrayList<Long>();
    for (int higher = 1; higher < regions.size(); higher++) {
      for (int lower : regions.subList(0, higher)) {
        selected.add(between(lower, regions.get(higher)));
      }
    }
    return new Regions(selected);
  }

  /// Returns the shortest possible latency of a put at the node `origin`: its entry goes to the
  /// leader, from there to a majority, and their acknowledgements come back to `origin`.
  public long ofPut(int origin, int leader, int nodes) {
    long there = between(origin, leader);
    var paths =
        IntStream.range(0, nodes).mapToLong(by -> between(leader, by) + between(by, origin));
    return (there + Math.max(there, paths.sorted().toArray()[nodes / 2])) / 2;
  }

  /// The least time of a linearizable get at a node: the leader and a majority must answer.
  public long ofGet(int reader, int leader, int nodes) {
    var trips = IntStream.range(0, nodes).mapToLong(voter -> between(reader, voter));
    return Math.max(between(reader, leader), trips.sorted().toArray()[(nodes - 1) / 2]);
  }

  /// Puts the hosts of a world into these regions.
  public void spread(World world) {
    var ids = world.hosts().stream().map(SimulatedHost::id).toList();
    world.network().apart((one, other) -> between(numberOf(ids, one), numberOf(ids, other)) / 2);
  }

  /// Returns the number of the host with this id. A host that was added after [#spread] gets number
  /// 0, and so is in the first region.
  private static int numberOf(List<Long> ids, long id) {
    return Math.max(0, ids.indexOf(id));
  }

  @Override
  public String toString() {
    return "regions with round trips of %s ms"
        .formatted(roundTrips.stream().map(nanos -> nanos / 1_000_000).toList());
  }
}
