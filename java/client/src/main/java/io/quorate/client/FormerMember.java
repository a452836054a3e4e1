package io.quorate.client;

/// A node of the old cluster that the present cluster has replaced through `--force-new-cluster`.
///
/// @param disk the id of its data directory, in hexadecimal
/// @param isRetired whether [Membership#retire] has named it
/// @param wasTold whether it has learned that it is retired, and so has stopped. Only the time
///   since the forced node last started counts
public record FormerMember(
    long nodeId, String name, String disk, boolean isRetired, boolean wasTold) {}
