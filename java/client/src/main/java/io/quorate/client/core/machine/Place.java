package io.quorate.client.core.machine;

import io.quorate.api.mvcc.KeyValue;

/// A point in a machine's log, directly after a [Bundle]. All copies compute the same values for
/// it.
///
/// @param revision the store's revision of that bundle
/// @param bundles the bundles so far, which is the version of the log's key
/// @param position the commands so far
/// @param millis the latest time of a bundle
/// @param version the machine's version
/// @param logBytes the size of all bundles so far
record Place(long revision, long bundles, long position, long millis, int version, long logBytes) {
  /// The space that a bundle takes in the store in addition to its value.
  private static final int OVERHEAD_BYTES = 100;

  Place after(Bundle bundle, KeyValue stored) {
    return new Place(
        stored.getModRevision(),
        bundles + 1,
        position + bundle.commands().size(),
        Math.max(millis, bundle.millis()),
        Math.max(version, bundle.version()),
        logBytes + OVERHEAD_BYTES + stored.getValue().size());
  }
}
