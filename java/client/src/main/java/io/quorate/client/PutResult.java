package io.quorate.client;

import org.jspecify.annotations.Nullable;

/// The result of a put.
///
/// @param revision the revision of the put
/// @param previous the key before the put; null if it did not exist or was not requested
public record PutResult(long revision, @Nullable KeyValue previous) implements OperationResult {}
