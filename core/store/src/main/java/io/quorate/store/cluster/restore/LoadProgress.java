package io.quorate.store.cluster.restore;

import io.quorate.base.Codec;
import io.quorate.store.storage.memtable.RecordType;
import io.quorate.store.storage.mvcc.MetaKey;

/// How much of a snapshot the store of a restored group has got.
///
/// @param parts the number of parts so far
/// @param lastSub the position of the last change within its revision
public record LoadProgress(long parts, int lastSub, boolean isComplete) {
  /// The progress before the first part. Its position is the end of revision 1, so a loaded change
  /// must have a later revision.
  public static final LoadProgress NOTHING = new LoadProgress(0, Integer.MAX_VALUE, false);

  public static final Codec<LoadProgress> CODEC =
      Codec.of(
          (progress, out) -> {
            out.varint(progress.parts);
            out.varint(progress.lastSub);
            out.bool(progress.isComplete);
          },
          in -> new LoadProgress(in.count(), (int) in.count(), in.bool()));

  public static final RecordType<LoadProgress> RECORD = RecordType.of(MetaKey.LOAD_PROGRESS, CODEC);
}
