package io.quorate.store.cluster.directory;

import io.quorate.consensus.Era;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The replicas and votes of each node, both those that a [ClusterPlan] assigns to it and those
/// that it already has in the groups' confirmed eras. One pass over the groups computes them for
/// all nodes.
public final class Roles {
  private final Map<Long, Integer> replicas = new TreeMap<>();
  private final Map<Long, Integer> votes = new TreeMap<>();
  private final Set<Long> complete = new TreeSet<>();

  public Roles(ClusterPlan plan) {
    this(plan, _ -> true);
  }

  /// Computes the roles of all nodes from a plan.
  ///
  /// @param counts selects the groups to count, by their confirmed eras. `default` always counts
  public Roles(ClusterPlan plan, Predicate<Era> counts) {
    if (!plan.hasBegun()) {
      return;
    }
    complete.addAll(Placement.of(plan.of(ClusterPlan.DEFAULT_GROUP).confirmed()).members());
    var placements = plan.placements();
    plan.groups()
        .forEach((group, groupPlan) -> {
          if (group == ClusterPlan.DEFAULT_GROUP || counts.test(groupPlan.confirmed())) {
            add(placements.apply(group), Placement.of(groupPlan.confirmed()));
          }
        });
    if (!plan.topology().isInUse()) {
      plan.nodes(Seat::isLeaving).stream()
          .filter(node -> hasLeftAGroup(node, plan))
          .forEach(complete::remove);
    }
  }

  private static boolean hasLeftAGroup(long node, ClusterPlan plan) {
    boolean isLearner = plan.nodes(Seat::isLearner).contains(node);
    return plan.groups().values().stream()
        .map(GroupPlan::confirmed)
        .anyMatch(era -> isLearner ? era.memberOn(node) == null : !era.hasVoterOn(node));
  }

  private void add(Placement wanted, Placement present) {
    present.voters().forEach(node -> votes.merge(node, 1, Integer::sum));
    for (long node : wanted.members()) {
      replicas.merge(node, 1, Integer::sum);
      if (!(wanted.voters().contains(node)
          ? present.voters().contains(node)
          : present.contains(node))) {
        complete.remove(node);
      }
    }
  }

  /// The number of groups that should have a replica on a node.
  public int plannedReplicasOn(long node) {
    return replicas.getOrDefault(node, 0);
  }

  /// The number of groups in which a node votes.
  public int votesOn(long node) {
    return votes.getOrDefault(node, 0);
  }

  /// Whether a node has a replica of `default`, and all other replicas and votes that it should
  /// have. Without placement, a leaving node loses its role as soon as it leaves one group.
  public boolean hasItsRole(long node) {
    return complete.contains(node);
  }
}
