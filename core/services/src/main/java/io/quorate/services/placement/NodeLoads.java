package io.quorate.services.placement;

import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Zoning;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// The number of voters that the plan wants on each node, without the voters of `default`. It
/// counts what is planned and not what exists, so a move under way causes no second one.
public final class NodeLoads {
  private final ClusterPlan plan;
  private final Map<Long, Integer> loads = new TreeMap<>();

  /// The nodes that may get a replica.
  private final NavigableSet<Long> eligible;

  /// Counts the planned voters on each node, except those of the group `default`.
  ///
  /// @param isUp whether a node answers
  public NodeLoads(ClusterPlan plan, LongPredicate isUp) {
    this.plan = plan;
    this.eligible = plan.undrainedVoters();
    eligible.removeIf(node -> !isUp.test(node));
    for (int group : plan.groups().tailMap(ClusterPlan.DEFAULT_GROUP + 1).keySet()) {
      plan.placement(group).voters().forEach(node -> change(node, 1));
    }
  }

  /// Chooses the voters of a new group. Returns fewer than `replicas` if the group's zones have too
  /// few eligible nodes.
  public NavigableSet<Long> choose(int replicas, Zoning zoning) {
    var voters = new TreeSet<Long>();
    Predicate<Long> mayJoin =
        node -> !voters.contains(node) && zoning.admitsVoterIn(plan.topology().zoneOf(node));
    for (int i = 0; i < replicas; i++) {
      best(voters, zoning, mayJoin).ifPresent(voters::add);
    }
    return voters;
  }

  int of(long node) {
    return loads.getOrDefault(node, 0);
  }

  void change(long node, int by) {
    loads.merge(node, by, Integer::sum);
  }

  boolean admits(int group, Zoning zoning, long node) {
    return plan.admitsVoter(group, zoning, node);
  }

  boolean isEligible(long node) {
    return eligible.contains(node);
  }

  /// Returns how many of the given nodes are in the same zone as `node`.
  long inZoneOf(long node, Collection<Long> nodes) {
    var zone = plan.topology().zoneOf(node);
    return nodes.stream().filter(each -> plan.topology().zoneOf(each).equals(zone)).count();
  }

  /// Scores how well a voter on a node would meet a group's zone settings, given the group's other
  /// voters. Being in one of the zones that the group allows scores higher than being the first
  /// voter in its leader zone.
  int fitOf(long node, Collection<Long> beside, Zoning zoning) {
    var zone = plan.topology().zoneOf(node);
    boolean canLead = zoning.wantsLeaderIn(zone) && inZoneOf(node, beside) == 0;
    return (zoning.allowsVoterIn(zone) ? 2 : 0) + (canLead ? 1 : 0);
  }

  /// Orders nodes by how many voters their zone has, and then by their load.
  Comparator<Long> byCrowding(Collection<Long> voters) {
    return Comparator.<Long>comparingLong(node -> inZoneOf(node, voters))
        .thenComparingInt(this::of);
  }

  NavigableSet<Long> eligible() {
    return eligible;
  }

  /// Chooses a node for a further voter of a group, among the eligible nodes that pass `test`. It
  /// takes the node that best meets the group's zone settings, given the voters `beside`. Ties go
  /// to the zone with the fewest of those voters, and then to the node with the lowest load.
  Optional<Long> best(Collection<Long> beside, Zoning zoning, Predicate<Long> test) {
    var byFit = Comparator.<Long>comparingInt(node -> -fitOf(node, beside, zoning));
    return eligible.stream().filter(test).min(byFit.thenComparing(byCrowding(beside)));
  }
}
