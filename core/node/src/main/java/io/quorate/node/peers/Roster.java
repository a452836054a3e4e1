package io.quorate.node.peers;

import io.quorate.journal.DiskId;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;

/// What the directory says about the nodes, once the cluster has been changed.
///
/// @param nodes all nodes that are not removed
/// @param disks the data directories that belong to their ids, as far as they are known
/// @param learners the nodes that have the role of a learner
/// @param usesPlacement whether a node may lack groups for good
public record Roster(
    List<Members.Member> nodes,
    SortedMap<Long, DiskId> disks,
    NavigableSet<Long> learners,
    NavigableSet<Long> leaving,
    NavigableSet<Long> removed,
    boolean usesPlacement) {}
