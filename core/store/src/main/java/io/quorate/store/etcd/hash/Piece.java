package io.quorate.store.etcd.hash;

import io.quorate.base.Codec;
import org.jspecify.annotations.Nullable;

/// The next part of the history that a corruption check hashes. The check reads all retained
/// changes of a store in the order of their revisions, so value files are read from start to end.
///
/// The check begins with the changes since the last compaction, because the next compaction will
/// discard some of them. In a large store, a check that began with the oldest changes would never
/// reach a key that changes often.
///
/// @param mod the revision of the first change
/// @param sub the position of that change within its revision
/// @param last no change after this revision is included
/// @param older after `last`, the check goes on to the older changes, up to this revision; 0 if the
///   check ends at `last`
/// @param bytes the piece ends once the size of its changes reaches this
public record Piece(long mod, int sub, long last, long older, long bytes) {
  public static final Codec<Piece> CODEC =
      Codec.of(
          (piece, out) -> {
            out.varint(piece.mod);
            out.varint(piece.sub);
            out.varint(piece.last);
            out.varint(piece.older);
            out.varint(piece.bytes);
          },
          in -> new Piece(in.count(), (int) in.count(), in.count(), in.count(), in.count()));

  /// The hash of the changes that a replica has stored in one [Piece] of the history.
  ///
  /// @param compacted the replica's compacted revision. Hashes are comparable only if it is equal
  /// @param hash CRC-32C
  /// @param next null after the last piece
  public record Hash(long compacted, int hash, @Nullable Piece next) {
    public static final Codec<Hash> CODEC =
        Codec.of(
            (hash, out) -> {
              out.u64(hash.compacted);
              out.u32(hash.hash);
              out.bool(hash.next != null);
              if (hash.next != null) {
                Piece.CODEC.write(hash.next, out);
              }
            },
            in -> new Hash(in.u64(), in.u32(), in.bool() ? Piece.CODEC.read(in) : null));
  }

  /// Returns the first piece of a corruption check, which begins just after the compacted revision.
  public static Piece first(long compacted, long newest, long bytes) {
    long older = Math.max(compacted, 0);
    return new Piece(older + 1, 0, newest, older, bytes);
  }

  /// The whole store up to a revision, as one piece.
  static Piece whole(long last) {
    return new Piece(0, 0, last, 0, Long.MAX_VALUE);
  }

  boolean beginsAfter(long otherMod, int otherSub) {
    return otherMod == mod && otherSub < sub;
  }

  /// Returns the piece that continues just after the change with the given revision and
  /// sub-revision.
  Piece after(long otherMod, int otherSub) {
    return new Piece(otherMod, otherSub + 1, last, older, bytes);
  }

  /// Returns the piece with which the corruption check goes on to the older changes, once it has
  /// read all changes up to [#last]; null if the check ends at [#last].
  @Nullable Piece afterLast() {
    return older == 0 ? null : new Piece(0, 0, older, 0, bytes);
  }
}
