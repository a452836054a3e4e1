package io.quorate.client;

/// The hash of a node's keys and values. Hashes can be compared only if both their revisions and
/// their compact revisions are equal.
///
/// @param nodeId the node that computed it
/// @param hash 32 bits, unsigned
/// @param revision the newest revision in the hash
/// @param compactRevision the compacted revision of the node, or -1 if it never compacted
public record KeyValueHash(long nodeId, long hash, long revision, long compactRevision) {}
