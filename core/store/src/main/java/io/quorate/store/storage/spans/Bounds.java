package io.quorate.store.storage.spans;

import io.quorate.store.storage.mvcc.KeyRange;

/// Bounds on the keys and revisions of some live keys, which are known without reading those keys.
///
/// @param keys a range that contains the keys
/// @param create an interval that contains the revisions that created the keys
/// @param mod an interval that contains the revisions that last changed the keys
public record Bounds(KeyRange keys, Interval create, Interval mod) {}
