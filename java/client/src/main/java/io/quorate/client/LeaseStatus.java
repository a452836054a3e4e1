package io.quorate.client;

import java.util.List;

/// The state of an existing lease.
///
/// @param granted its TTL in seconds
/// @param remaining seconds until it expires unless it is renewed, rounded down
/// @param keys the attached keys in order; empty unless requested
public record LeaseStatus(long id, long granted, long remaining, List<ByteSequence> keys) {}
