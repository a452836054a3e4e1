package io.quorate.client;

import java.time.Duration;

/// The [local reads][GroupOptions#localReads] of a group.
///
/// @param delay zero if they are off
/// @param suggestedDelay zero if the replicas are near each other, or the group has no leader
/// @param localReads the number of linearizable reads in about the last ten seconds that needed no
///   wait
/// @param waitingReads the linearizable reads of that time that had to wait for a round trip or a
///   write

public record LocalReadsStatus(
    String group, Duration delay, Duration suggestedDelay, long localReads, long waitingReads) {}
