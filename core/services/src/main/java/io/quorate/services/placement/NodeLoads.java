package io.quorate.services.placement;

import io.quorate.store.directory.ClusterPlan;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// The number of voters that the plan wants on each node, without those of `default`. It counts
/// what is planned and not what exists, so a move under way causes no second one.
public final class NodeLoads {
  private final ClusterPlan plan;
  private final Map<Long, Integer> loads = new TreeMap<>();

  /// The nodes that may get a replica.
  private final NavigableSet<Long> eligible;

  /// @param isUp whether a node answers
  public NodeLoads(ClusterPlan plan, LongPredicate isUp) {
    this.plan = plan;
    this.eligible = plan.undrainedVoters();
    eligible.removeIf(node -> !isUp.test(node));
    for (int group : plan.groups().tailMap(ClusterPlan.DEFAULT_GROUP + 1).keySet()) {
      plan.placement(group).voters().forEach(node -> change(node, 1));
    }
  }

  /// The voters of a new group. They are fewer if there are not enough eligible nodes.
  public NavigableSet<Long> choose(int replicas) {
    var voters = new TreeSet<Long>();
    while (voters.size() < Math.min(replicas, eligible.size())) {
      voters.add(best(voters, node -> !voters.contains(node)).orElseThrow());
    }
    return voters;
  }

  int of(long node) {
    return loads.getOrDefault(node, 0);
  }

  void change(long node, int by) {
    loads.merge(node, by, Integer::sum);
  }

  boolean isEligible(long node) {
    return eligible.contains(node);
  }

  /// How many of these nodes share the zone of a node.
  long inZoneOf(long node, Collection<Long> nodes) {
    var zone = plan.topology().zoneOf(node);
    return nodes.stream().filter(each -> plan.topology().zoneOf(each).equals(zone)).count();
  }

  /// Orders nodes by how many voters their zone has, and then by their load.
  Comparator<Long> byCrowding(Collection<Long> voters) {
    return Comparator.<Long>comparingLong(node -> inZoneOf(node, voters))
        .thenComparingInt(this::of);
  }

  NavigableSet<Long> eligible() {
    return eligible;
  }

  /// The eligible node that suits best beside some voters, among those that pass a test.
  Optional<Long> best(Collection<Long> beside, Predicate<Long> test) {
    return eligible.stream().filter(test).min(byCrowding(beside));
  }
}
