package io.quorate.services.placement;

import io.quorate.node.messages.NodeReport;
import io.quorate.replica.ports.DiskRoom;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// The sizes of the groups, and what the plan puts on each disk. The *share* of a node is the size
/// of its planned replicas, as a part of the space that it could give to replicas. Other files on
/// the disk lower that space. A node that reports no disk has room for everything, and a share of
/// 0.
final class Disks {
  private final ClusterPlan plan;
  private final Map<Long, NodeReport.Space> spaces = new TreeMap<>();
  private final Map<Integer, Long> sizes = new TreeMap<>();

  /// The total size of each node's replicas, by node id: `present` as the node has reported it, and
  /// `planned` as the plan would make it.
  private final Map<Long, Long> present = new TreeMap<>();

  private final Map<Long, Long> planned = new TreeMap<>();

  /// For each node, the total size of the groups in which it is planned to vote, but is no voter of
  /// the confirmed era yet.
  private final Map<Long, Long> coming = new TreeMap<>();

  /// Computes the sizes of the groups and the planned use of each disk.
  ///
  /// @param reports the reports of the nodes that are up
  Disks(ClusterPlan plan, Map<Long, NodeReport> reports) {
    this.plan = plan;
    var largest = new TreeMap<Integer, Long>();
    reports.forEach((node, report) -> {
      var space = report.space();
      if (space != null) {
        spaces.put(node, space);
        space.sizes().forEach((group, size) -> largest.merge(group, size, Math::max));
        present.put(node, space.sizes().values().stream().mapToLong(Long::longValue).sum());
      }
    });
    largest.remove(ClusterPlan.DEFAULT_GROUP);
    largest.keySet().retainAll(plan.groups().keySet());
    largest.forEach((group, size) -> sizes.merge(moverOf(group), size, Long::sum));
  }

  /// The group whose voters determine where this group's replicas are: the group itself if it is
  /// placed, and otherwise `default`.
  private int moverOf(int group) {
    return plan.isPlaced(group) ? group : ClusterPlan.DEFAULT_GROUP;
  }

  /// The bytes that a node has to store if it gets a vote in a group. The data of `default` do not
  /// count, because each node has them anyway.
  long sizeOf(int group) {
    return sizes.getOrDefault(group, 0L);
  }

  /// Adds the size of a group to the planned sizes of its voters' nodes, or subtracts it.
  ///
  /// @param sign 1 to add, and -1 to subtract
  void count(int group, Collection<Long> voters, int sign) {
    var confirmed = plan.of(group).confirmed();
    for (long node : voters) {
      planned.merge(node, sign * sizeOf(group), Long::sum);
      if (!confirmed.hasVoterOn(node)) {
        coming.merge(node, sign * sizeOf(group), Long::sum);
      }
    }
  }

  /// Whether a node's disk has room for a replica of a group, in addition to the other replicas
  /// that the node is planned to get.
  boolean fits(int group, long node) {
    var space = spaces.get(node);
    return space == null
        || (!hasRefused(group, node)
            && (space.room() > DiskRoom.withMargin(sizeOf(group) + coming.getOrDefault(node, 0L))
                || (group == ClusterPlan.DEFAULT_GROUP && sizeOf(group) == 0)));
  }

  /// Whether a node has reported that its disk has no room for a snapshot of the group.
  boolean hasRefused(int group, long node) {
    var space = spaces.get(node);
    return space != null
        && space.shortages().keySet().stream()
            .anyMatch(each ->
                each != ClusterPlan.DEFAULT_GROUP
                    && plan.groups().containsKey(each)
                    && moverOf(each) == group);
  }

  boolean isKnown(long node) {
    return spaces.containsKey(node);
  }

  /// Returns the share of its disk space that a node's planned replicas would take if they had
  /// `moreBytes` further bytes.
  double shareOf(long node, double moreBytes) {
    var space = spaces.get(node);
    if (space == null) {
      return 0;
    }
    double capacity = Math.max(1, (double) present.getOrDefault(node, 0L) + space.room());
    return (planned.getOrDefault(node, 0L) + moreBytes) / capacity;
  }
}
