package io.quorate.store.storage.mvcc;

import io.quorate.base.Codec;

/// The revisions that the last restore has skipped. Clients may have seen them in the lost history,
/// so they count as compacted. A gap needs [io.quorate.base.FeatureLevel#REVISION_FLOOR].
///
/// @param last the last revision that certainly means the same as before the restore
/// @param floor the first revision after the gap. It is 0 while the gap is *open*, which means that
///   the floor is not known yet. The hosts of a new cluster restore separately, so they have to
///   agree on the [RevisionFloor] through their log
public record RevisionGap(long last, long floor) {
  public static final RevisionGap NONE = new RevisionGap(0, 0);

  public static final Codec<RevisionGap> CODEC =
      Codec.of(
          (gap, out) -> {
            out.varint(gap.last);
            out.varint(gap.floor);
          },
          in -> new RevisionGap(in.count(), in.count()));

  /// Whether the gap is open, which means that the store still waits for the revision at which it
  /// continues (its floor).
  public boolean isOpen() {
    return last > 0 && floor == 0;
  }

  public boolean contains(long revision) {
    return revision > last && revision < floor;
  }
}
