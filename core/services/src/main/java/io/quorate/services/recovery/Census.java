package io.quorate.services.recovery;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/// The nodes that are up, and how much their replicas have applied.
///
/// @param up the nodes that have answered this node, or another one that is up
/// @param applied for each node that has answered this one, its applied indexes by group
record Census(Set<Long> up, SortedMap<Long, SortedMap<Long, Long>> applied) {
  boolean hasQuorum(Era era) {
    return Quorum.ofElectedTerms(era).suffices(voter -> up.contains(voter.node()));
  }

  /// The voters of an era that are not up.
  List<Long> missing(Era era) {
    return era.voters().stream().map(ReplicaId::node).filter(node -> !up.contains(node)).toList();
  }

  /// The nodes that have applied entries of a group, the most advanced first.
  List<Long> survivors(int group) {
    return applied.keySet().stream()
        .filter(node -> indexOf(node, group) > 0)
        .sorted(Comparator.comparingLong(node -> -indexOf(node, group)))
        .toList();
  }

  private long indexOf(long node, int group) {
    return applied.getOrDefault(node, Collections.emptySortedMap()).getOrDefault((long) group, 0L);
  }
}
