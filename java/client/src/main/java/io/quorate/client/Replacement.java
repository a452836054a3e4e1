package io.quorate.client;

/// The replacement of a member, which [Membership#replace] has begun.
///
/// @param oldNodeId the id that leaves
/// @param newNodeId the id that the empty node gets
public record Replacement(long oldNodeId, long newNodeId) {}
