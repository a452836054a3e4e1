package io.quorate.client;

import java.util.List;

/// A group, as the node that answers knows it.
///
/// @param protocol `raft`, `paxos` or `zab`
/// @param leaderNodeId 0 if the node knows no leader
/// @param revision the newest revision of the group's data
/// @param sizeOnDisk in bytes
/// @param applied the index up to which the node has applied entries
/// @param alarms the alarms that are raised in the group
public record GroupStatus(
    String name,
    String protocol,
    long leaderNodeId,
    long revision,
    long sizeOnDisk,
    long applied,
    List<Alarm> alarms) {}
