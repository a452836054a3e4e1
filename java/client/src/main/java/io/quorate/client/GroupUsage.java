package io.quorate.client;

import java.time.Duration;

/// A group with its owner, its limits and its load, as the node that answers knows them.
///
/// @param owner empty for none
/// @param quotaBytes negative for no quota
/// @param retention the age of the history that automatic compactions keep; zero if they go by
///   revisions, or if there are none
/// @param retainedRevisions the revisions that automatic compactions keep; 0 if they go by age, or
///   if there are none
/// @param callsPerSecond at this node, in about the last ten seconds, rounded up
/// @param replicas as in [GroupOptions#replicas]
public record GroupUsage(
    GroupStatus status,
    String owner,
    long quotaBytes,
    Duration retention,
    long retainedRevisions,
    int callsPerSecond,
    int replicas) {}
