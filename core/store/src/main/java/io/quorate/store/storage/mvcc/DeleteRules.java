package io.quorate.store.storage.mvcc;

import io.quorate.base.FeatureLevel;

/// How a write deletes many keys.
///
/// @param isUnlimited whether the delete of a range is exempt from the limits of a command. All
///   replicas must agree on this
/// @param slice a delete that exceeds this size becomes pending. The size has no influence on the
///   result, so it may differ between replicas
/// @param countsLeases whether the pending delete of a lease has to state the number of its keys
public record DeleteRules(boolean isUnlimited, Slice slice, boolean countsLeases) {
  /// Limits the number and size of the changes that a delete keeps in memory at a time.
  ///
  /// @param bytes the total length of their keys
  public record Slice(int keys, long bytes) {
    /// A size without limits, with which no delete becomes pending.
    public static final Slice UNBOUNDED = new Slice(Integer.MAX_VALUE, Long.MAX_VALUE);

    public boolean holds(int someKeys, long theirBytes) {
      return someKeys <= keys && theirBytes <= bytes;
    }
  }

  public static final DeleteRules LIMITED = new DeleteRules(false, Slice.UNBOUNDED, true);

  /// Returns the rules for deletes at a feature level. The level matters because releases without
  /// large deletes would refuse such a delete, and would ignore a pending one in the engine.
  public static DeleteRules of(long featureLevel, Slice slice) {
    return FeatureLevel.LARGE_DELETES.isReachedAt(featureLevel)
        ? new DeleteRules(true, slice, !FeatureLevel.BACKGROUND_DELETES.isReachedAt(featureLevel))
        : LIMITED;
  }
}
