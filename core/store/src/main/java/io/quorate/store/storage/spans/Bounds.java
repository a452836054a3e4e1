package io.quorate.store.storage.spans;

import io.quorate.store.storage.mvcc.KeyRange;

/// Bounds on the keys and revisions of some live keys, which are known without reading those keys.
///
/// @param keys contains the keys
/// @param create contains the revisions that created them
/// @param mod contains the revisions that last changed them
public record Bounds(KeyRange keys, Interval create, Interval mod) {}
