package io.quorate.client;

import java.util.List;

/// The result of a query.
///
/// @param count the number of matching keys, regardless of the limit
/// @param more whether the limit cut the result
/// @param revision the store's revision at the time of the read
public record Found(List<KeyValue> keyValues, long count, boolean more, long revision)
    implements OperationResult {}
