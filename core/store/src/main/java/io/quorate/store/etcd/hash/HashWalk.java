package io.quorate.store.etcd.hash;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Computes the checksum of the changes of a [Piece] over a fixed state, in steps.
final class HashWalk implements AutoCloseable {
  private static final Bytes NAME = Bytes.utf8("key");

  /// The limits on the number of changes and on the bytes that one step of the walk reads. Changes
  /// that a compaction has discarded count towards the limit too.
  private static final int STEP = 5_000;

  private static final long STEP_BYTES = 2 << 20;

  private final Revisions revisions;
  private final Piece piece;
  private final RetainedChanges content;
  private final CRC32C checksum = new CRC32C();
  private final WireWriter out = new WireWriter();

  /// The last revision that this walk hashes. Other walks cover the rest of the [Piece].
  private long end;

  /// The revision of the last change that was read.
  private long reached;

  private long hashedBytes;
  private long countedBytes;
  private @Nullable Piece next;

  HashWalk(StoreView state, Piece piece) {
    this.revisions = state.revisions();
    this.piece = piece;
    this.end = piece.last();
    this.content =
        new RetainedChanges(
            state.keys(),
            state.keys().scanChanges(piece.mod(), piece.sub()),
            revisions,
            Meta.purgeProgress(state.engine()),
            piece.last());
  }

  /// Hashes the next changes, up to the limits of one step.
  ///
  /// @return whether more changes remain
  boolean proceed() {
    long bytes = 0;
    for (int i = 0; i < STEP && bytes < STEP_BYTES; i++) {
      if (!content.nextStored() || content.mod() > end) {
        next = piece.afterLast();
        return false;
      }
      reached = content.mod();
      int length = content.length();
      bytes += length;
      if (!piece.beginsAfter(reached, content.sub()) && content.isRetained()) {
        content.write(out);
        checksum.update(out.array(), 0, out.length());
        hashedBytes += out.length();
        out.clear();
        countedBytes += length + Version.OVERHEAD;
      }
      if (countedBytes >= piece.bytes()) {
        next = piece.after(reached, content.sub());
        return false;
      }
    }
    return true;
  }

  /// Splits off the later half of the remaining revisions, so that another walk can hash them. Call
  /// this method between two steps.
  ///
  /// @return that half; null if no later revision remains, or if the piece has a size limit
  @Nullable Piece giveAwayHalf() {
    if (piece.bytes() != Long.MAX_VALUE || reached >= end) {
      return null;
    }
    long middle = reached + (end - reached) / 2;
    var half = new Piece(middle + 1, 0, end, 0, Long.MAX_VALUE);
    end = middle;
    return half;
  }

  /// Returns the hash of the whole store after the last step. This walk's [Piece] must cover the
  /// whole store.
  ///
  /// @param later the finished walks over the later revisions that were split off from this walk,
  ///   in order
  StoreHash hash(List<HashWalk> later) {
    return new StoreHash(joined(later), revisions.compacted(), piece.last(), revisions.newest());
  }

  /// Returns the hash of the [Piece] of the history that this walk covers. Call this method after
  /// the last step.
  Piece.Hash hashOfPiece() {
    return new Piece.Hash(revisions.compacted(), joined(List.of()), next);
  }

  private int joined(List<HashWalk> later) {
    var head = new WireWriter();
    head.raw(NAME);
    head.u64(revisions.compacted());
    head.u64(piece.last());
    var ofHead = new CRC32C();
    ofHead.update(head.array(), 0, head.length());

    int hash = appendedTo((int) ofHead.getValue());
    for (var walk : later) {
      hash = walk.appendedTo(hash);
    }
    return hash;
  }

  private int appendedTo(int earlier) {
    return JoinedChecksum.of(earlier, (int) checksum.getValue(), hashedBytes);
  }

  @Override
  public void close() {
    content.close();
  }
}
