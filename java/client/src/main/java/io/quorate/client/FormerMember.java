package io.quorate.client;

/// A node of the cluster that this one has replaced by `--force-new-cluster`.
///
/// @param disk the id of its data directory, in hexadecimal
/// @param isRetired whether [Membership#retire] has named it
/// @param wasTold whether it has heard that since the start of the forced node, and so has stopped
public record FormerMember(
    long nodeId, String name, String disk, boolean isRetired, boolean wasTold) {}
