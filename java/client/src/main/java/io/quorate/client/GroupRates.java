package io.quorate.client;

/// The rate limits of a group, per second and serving node. 0 means no limit.
///
/// @param maxCalls see [GroupOptions#maxCalls]
/// @param maxWriteBytes see [GroupOptions#maxWriteBytes]
public record GroupRates(long maxCalls, long maxWriteBytes) {}
