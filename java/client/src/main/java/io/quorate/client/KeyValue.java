package io.quorate.client;

/// A key at one revision.
///
/// @param createRevision the revision at which the key was last created
/// @param modRevision the revision of the last put
/// @param version the number of puts since the key was created
/// @param lease the ID of the lease that the key is attached to, or 0
public record KeyValue(
    ByteSequence key,
    ByteSequence value,
    long createRevision,
    long modRevision,
    long version,
    long lease) {}
