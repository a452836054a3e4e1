package io.quorate.node.peers;

import io.quorate.journal.DiskId;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;

/// What the directory in the group `default` says about the nodes, once the cluster's members have
/// been changed.
///
/// @param nodes all nodes that are not removed
/// @param disks the data directories that belong to their ids, as far as they are known
/// @param learners the nodes that have the role of a learner
/// @param usesPlacement whether the cluster uses placement, so that a node may permanently have no
///   replica of some groups
public record Roster(
    List<Members.Member> nodes,
    SortedMap<Long, DiskId> disks,
    NavigableSet<Long> learners,
    NavigableSet<Long> leaving,
    NavigableSet<Long> removed,
    boolean usesPlacement) {}
