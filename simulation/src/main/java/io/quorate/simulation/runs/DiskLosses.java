package io.quorate.simulation.runs;

import io.quorate.consensus.ReplicaId;
import io.quorate.simulation.era.ClusterChecker;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides whether the simulated operator may destroy a node's disk. It may do so only if every era
/// (a configuration of a group's members) keeps a quorum without that node.
///
/// A leader may propose an era just after the last answer of a node that is lost. So each era that
/// a leader may still propose must keep its quorum too. In the worst such era, all lost members
/// vote, and all members that a command may remove are gone.
final class DiskLosses {
  private final ClusterChecker checker;
  private final Set<Long> lost = new TreeSet<>();
  private final Set<Long> leaving = new TreeSet<>();

  DiskLosses(ClusterChecker checker) {
    this.checker = checker;
  }

  void onLost(long node) {
    lost.add(node);
  }

  void onRemovalAsked(long node) {
    leaving.add(node);
  }

  boolean mayLose(long node) {
    return keepsQuorums(with(lost, node), leaving, 1);
  }

  boolean mayRemove(long node) {
    return keepsQuorums(lost, with(leaving, node), 0);
  }

  private static Set<Long> with(Set<Long> nodes, long node) {
    var more = new TreeSet<>(nodes);
    more.add(node);
    return more;
  }

  /// Returns whether each era that needs a quorum, now or possibly later, keeps one if the nodes in
  /// `gone` are lost and those in `going` are removed.
  ///
  /// @param least the number of lost members to assume in an era that has no lost member yet
  private boolean keepsQuorums(Set<Long> gone, Set<Long> going, int least) {
    for (var era : checker.neededEras()) {
      long dead = Math.max(least, count(era.members(), gone::contains));
      long staying = count(era.voters(), node -> !gone.contains(node) && !going.contains(node));
      if (dead > 0 && staying <= dead) {
        return false;
      }
    }
    return true;
  }

  private static long count(List<ReplicaId> ids, Predicate<Long> counts) {
    return ids.stream().map(ReplicaId::node).filter(counts).count();
  }
}
