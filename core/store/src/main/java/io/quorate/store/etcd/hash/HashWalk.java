package io.quorate.store.etcd.hash;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.store.storage.engine.EngineView;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Meta.Revisions;
import io.quorate.store.storage.mvcc.RetainedChanges;
import io.quorate.store.storage.mvcc.StoreView;
import java.util.zip.CRC32C;

/// Computes a [StoreHash] over a fixed state, in parts.
final class HashWalk implements AutoCloseable {
  private static final Bytes NAME = Bytes.utf8("key");

  /// A part ends after this many changes or bytes.
  private static final int PART = 5_000;

  private static final long PART_BYTES = 1 << 20;

  private final Revisions revisions;
  private final long revision;
  private final RetainedChanges content;
  private final CRC32C checksum = new CRC32C();
  private final WireWriter out = new WireWriter();

  /// @param revisions determine which changes count. The state may have been compacted further
  ///   since, but nothing may have been purged for that
  /// @param revision the last revision to include
  HashWalk(EngineView state, Revisions revisions, long revision) {
    this.revisions = revisions;
    this.revision = revision;
    this.content =
        new RetainedChanges(
            StoreView.of(state).keys(), revisions, Meta.purgeProgress(state), 0, revision);
    out.raw(NAME);
    out.u64(revisions.compacted());
    out.u64(revision);
    addWritten();
  }

  private void addWritten() {
    checksum.update(out.array(), 0, out.length());
    out.clear();
  }

  /// Adds the next part.
  ///
  /// @return whether there is more
  boolean proceed() {
    long bytes = 0;
    for (int i = 0; i < PART && bytes < PART_BYTES; i++) {
      if (!content.next()) {
        return false;
      }
      content.write(out);
      bytes += out.length();
      addWritten();
    }
    return true;
  }

  /// The hash, after the last part.
  StoreHash hash() {
    return new StoreHash(
        (int) checksum.getValue(), revisions.compacted(), revision, revisions.newest());
  }

  @Override
  public void close() {
    content.close();
  }
}
