package io.quorate.client;

/// A node of the old cluster that the present cluster has replaced through `--force-new-cluster`.
///
/// @param disk the id of its data directory, in hexadecimal
/// @param isRetired whether [Membership#retire] has named it
/// @param wasTold whether it has learned that it is retired, and so has stopped. This covers only
///   the time since the last start of the node that was given `--force-new-cluster`
public record FormerMember(
    long nodeId, String name, String disk, boolean isRetired, boolean wasTold) {}
