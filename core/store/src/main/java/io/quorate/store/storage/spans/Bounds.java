package io.quorate.store.storage.spans;

import io.quorate.store.storage.mvcc.KeyRange;

/// What can be said about some live keys without reading them.
///
/// @param keys contains the keys
/// @param create contains the revisions that created them
/// @param mod contains the revisions that last changed them
public record Bounds(KeyRange keys, Interval create, Interval mod) {}
