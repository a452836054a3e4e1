package io.quorate.store.etcd.hash;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import io.quorate.store.storage.mvcc.Version;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Computes the hash of a [Piece] over a fixed state, in steps.
final class HashWalk implements AutoCloseable {
  private static final Bytes NAME = Bytes.utf8("key");

  /// A step ends after this many changes or bytes, whether they are retained or not.
  private static final int STEP = 5_000;

  private static final long STEP_BYTES = 1 << 20;

  private final Revisions revisions;
  private final Piece piece;
  private final RetainedChanges content;
  private final CRC32C checksum = new CRC32C();
  private final WireWriter out = new WireWriter();
  private long countedBytes;
  private @Nullable Piece next;

  HashWalk(StoreView state, Piece piece) {
    this.revisions = state.revisions();
    this.piece = piece;
    this.content =
        new RetainedChanges(
            state.keys(),
            state.keys().changes(piece.mod(), piece.sub()),
            revisions,
            Meta.purgeProgress(state.engine()),
            piece.last());
    out.raw(NAME);
    out.u64(revisions.compacted());
    out.u64(piece.last());
    addWritten();
  }

  private void addWritten() {
    checksum.update(out.array(), 0, out.length());
    out.clear();
  }

  /// Takes the next step.
  ///
  /// @return whether there is more
  boolean proceed() {
    long bytes = 0;
    for (int i = 0; i < STEP && bytes < STEP_BYTES; i++) {
      if (!content.nextStored()) {
        next = piece.afterLast();
        return false;
      }
      int length = content.length();
      bytes += length;
      if (!piece.beginsAfter(content.mod(), content.sub()) && content.isRetained()) {
        content.write(out);
        addWritten();
        countedBytes += length + Version.OVERHEAD;
      }
      if (countedBytes >= piece.bytes()) {
        next = piece.after(content.mod(), content.sub());
        return false;
      }
    }
    return true;
  }

  /// The result after the last step, if the piece is the whole store.
  StoreHash hash() {
    return new StoreHash(
        (int) checksum.getValue(), revisions.compacted(), piece.last(), revisions.newest());
  }

  /// The result after the last step.
  Piece.Hash hashOfPiece() {
    return new Piece.Hash(revisions.compacted(), (int) checksum.getValue(), next);
  }

  @Override
  public void close() {
    content.close();
  }
}
