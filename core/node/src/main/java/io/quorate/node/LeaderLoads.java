package io.quorate.node;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The load of the groups that a node leads, as [Group#takeLeaderLoad] counts it, per second.
final class LeaderLoads {
  /// The weight of the newest measurement in the moving average of a group's load.
  private static final double WEIGHT = 0.2;

  private final Map<Integer, Double> byGroup = new TreeMap<>();
  private long measuredAt;

  /// Ends an interval of measurement, and updates the moving average of each group that this node
  /// leads.
  void measure(long now, List<? extends Group<?>> groups) {
    double seconds = Math.max(1, now - measuredAt) / 1e9;
    measuredAt = now;
    var before = new TreeMap<>(byGroup);
    byGroup.clear();
    for (var group : groups) {
      double rate = group.takeLeaderLoad() / seconds;
      if (group.isLeader()) {
        double average = before.getOrDefault(group.number(), rate);
        byGroup.put(group.number(), average + WEIGHT * (rate - average));
      }
    }
  }

  long of(Group<?> group) {
    return Math.round(byGroup.getOrDefault(group.number(), 0.0));
  }

  long total() {
    return Math.round(byGroup.values().stream().mapToDouble(Double::doubleValue).sum());
  }
}
