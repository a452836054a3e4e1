package io.quorate.client;

import java.util.List;

/// The result of a delete.
///
/// @param deleted the number of deleted keys
/// @param previous the deleted keys and values in key order; empty unless requested
/// @param revision the store's revision after the delete
public record DeleteResult(long deleted, List<KeyValue> previous, long revision)
    implements OperationResult {}
