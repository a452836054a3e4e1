package io.quorate.store.cluster.directory;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// The nodes on which a group has its replicas, or should have them.
public record Placement(NavigableSet<Long> voters, NavigableSet<Long> learners) {
  public static Placement of(Era era) {
    return new Placement(nodesOf(era.voters()), nodesOf(era.learners()));
  }

  private static NavigableSet<Long> nodesOf(List<ReplicaId> replicas) {
    var nodes = new TreeSet<Long>();
    replicas.forEach(replica -> nodes.add(replica.node()));
    return nodes;
  }

  public boolean contains(long node) {
    return voters.contains(node) || learners.contains(node);
  }

  /// Returns the nodes of all voters and learners.
  public NavigableSet<Long> members() {
    var members = new TreeSet<>(voters);
    members.addAll(learners);
    return members;
  }
}
