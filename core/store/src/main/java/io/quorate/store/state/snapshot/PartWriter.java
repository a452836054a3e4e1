package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Cuts the content of a snapshot into the [LoadPart]s that fill a group on a running cluster.
///
/// Users, sessions and unfinished transactions across groups are left out, as in [SessionRemoval].
/// Only one part is in memory at a time.
public final class PartWriter implements StoreImport.Sink {
  /// The maximum number of items and bytes in a part. A change that exceeds the size limit gets a
  /// part of its own.
  public record Size(int items, int bytes) {
    /// The default limits. A node applies a part of this size in a few milliseconds, and the part
    /// fits into a request whatever `--max-request-bytes` is.
    public static final Size DEFAULT = new Size(1000, 256 << 10);
  }

  private final Size size;
  private final Consumer<Bytes> parts;
  private final List<LoadPart.Lease> leases = new ArrayList<>();
  private final List<LoadPart.KeyChange> changes = new ArrayList<>();
  private long index;
  private long bytes;

  /// Creates a writer that passes each encoded part to `parts`.
  public PartWriter(Size size, Consumer<Bytes> parts) {
    this.size = size;
    this.parts = parts;
  }

  @Override
  public void lease(long id, long ttlSeconds) {
    makeRoom(0);
    leases.add(new LoadPart.Lease(id, ttlSeconds));
  }

  @Override
  public void change(Version version, Bytes key, Bytes value) {
    makeRoom((long) key.length() + value.length());
    changes.add(new LoadPart.KeyChange(version, key.compact(), value.compact()));
  }

  private void makeRoom(long needed) {
    int items = leases.size() + changes.size();
    if (items == size.items || (items > 0 && bytes + needed > size.bytes)) {
      write(null);
    }
    bytes += needed;
  }

  private void write(LoadPart.@Nullable End end) {
    parts.accept(LoadPart.CODEC.encode(new LoadPart(index++, leases, changes, end)));
    leases.clear();
    changes.clear();
    bytes = 0;
  }

  /// A reader of Quorate's snapshots that passes their content to this writer.
  public SnapshotReader reader() {
    return reader((_, _) -> {});
  }

  /// Returns a snapshot reader that passes the content to this writer, and also tells `observer`
  /// the key and the version of each change.
  SnapshotReader reader(BiConsumer<Bytes, Version> observer) {
    return new SnapshotReader(
        new ImageReader.Sink() {
          @Override
          public void lease(long id, long ttlSeconds) {
            PartWriter.this.lease(id, ttlSeconds);
          }

          @Override
          public void session(long id, SessionState state) {}

          @Override
          public void change(Version version, Bytes key, Bytes keyValue) {
            observer.accept(key, version);
            PartWriter.this.change(version, key, KeyValues.value(keyValue));
          }

          @Override
          public void answer(long session, long number, Outcome.Settled answer) {}

          @Override
          public void transaction(TransactionRecord record) {}

          @Override
          public void auth(Bytes key, Bytes value) {}
        });
  }

  /// Writes the last part. The snapshot must have been verified to its end.
  public void finish(LoadPart.End end) {
    write(end);
  }
}
