package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.services.placement.Placer;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Roles;
import io.quorate.store.cluster.directory.Seat;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the groups that wait for a new node to vote. The eras alone do not show that: a replaced
/// node leaves them at once, so a group of three looks like a complete group of two.
final class Vacancies {
  private final ClusterPlan plan;
  private final GroupDirectory groups;
  private final Roles roles;

  /// The nodes that should vote, including those that have not joined yet.
  private final Set<Long> seated;

  Vacancies(ClusterPlan plan, GroupDirectory groups) {
    this.plan = plan;
    this.groups = groups;
    this.roles = new Roles(plan);
    this.seated = plan.nodes(seat -> !seat.isLearner() && !seat.isLeaving());
    seated.removeAll(plan.topology().drained());
  }

  /// Whether a group has lost a voter whose replacement does not vote yet.
  boolean awaitsReplacement(int group, Era era) {
    return awaits(group, era, seat -> !seat.formerName().isEmpty());
  }

  /// Whether a replacement or an added node will give a group a further voter.
  boolean awaitsVoter(int group, Era era) {
    return awaits(group, era, _ -> true);
  }

  private boolean awaits(int group, Era era, Predicate<Seat> kind) {
    return era.voters().size() < wantedVoters(group)
        && plan.nodes(kind).stream()
            .anyMatch(node -> seated.contains(node) && !era.hasVoterOn(node) && isDue(group, node));
  }

  /// Whether a node is planned as a voter of a group, or is so new that it may still be.
  private boolean isDue(int group, long node) {
    return roles.votesOn(node) == 0 || plan.placement(group).voters().contains(node);
  }

  private int wantedVoters(int group) {
    if (!plan.topology().isInUse()) {
      return seated.size();
    }
    int replicas = groups.replicasOf(plan.isPlaced(group) ? group : ClusterPlan.DEFAULT_GROUP);
    return Math.min(seated.size(), replicas > 0 ? replicas : Placer.DEFAULT_VOTERS);
  }
}
