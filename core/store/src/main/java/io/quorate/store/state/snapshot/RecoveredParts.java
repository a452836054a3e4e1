package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Turns the snapshot of a surviving replica into the parts that fill the recovered group.
///
/// The revision jumps beyond the revisions of lost writes. The writes of transactions that were
/// committed, but not yet finished in this group, are added after that jump.
public final class RecoveredParts {
  private static final Version ABSENT = Version.deleted(0, 0);

  private final List<Request.Txn> committed;
  private final PartWriter writer;
  private final SnapshotReader reader;
  private final SnapshotParts chunks;

  /// The newest version of each key that the committed transactions write.
  private final Map<Bytes, Version> versions = new TreeMap<>();

  /// Creates a converter for the snapshot of one group.
  ///
  /// @param committed the writes of the transactions that are prepared in the snapshot, and that
  ///   their coordinators have committed
  /// @param parts takes each encoded part
  public RecoveredParts(List<Request.Txn> committed, Consumer<Bytes> parts) {
    this.committed = List.copyOf(committed);
    this.writer = new PartWriter(PartWriter.Size.DEFAULT, parts);
    this.reader = writer.reader(versions::replace);
    this.chunks = new SnapshotParts(reader::add);
    committed.forEach(
        txn -> txn.success().forEach(op -> versions.put(TransactionPart.keyOf(op), ABSENT)));
  }

  /// Adds the next chunk of the snapshot file that is being converted.
  public void add(Bytes chunk) throws MalformedException {
    chunks.add(chunk);
  }

  /// The revisions of the snapshot.
  ///
  /// @throws MalformedException if the snapshot is incomplete
  public Meta.Revisions revisions() throws MalformedException {
    return reader.summary().revisions();
  }

  /// Writes the last parts, which include the writes of the committed transactions.
  ///
  /// @param end the end of the load, with the revisions as they are before the writes of the
  ///   transactions
  /// @return the revision of the recovered group
  public long finish(LoadPart.End end) {
    long newest = end.revisions().newest();
    for (var txn : committed) {
      newest += write(txn, newest + 1) ? 1 : 0;
    }
    writer.finish(new LoadPart.End(end.revisions().withNewest(newest), end.markCompacted()));
    return newest;
  }

  /// Adds the writes of a committed transaction at `revision`, and returns whether any key has
  /// changed.
  private boolean write(Request.Txn txn, long revision) {
    int sub = 0;
    for (var op : txn.success()) {
      var key = TransactionPart.keyOf(op);
      var before = versions.getOrDefault(key, ABSENT);
      if (op instanceof Request.Put put) {
        long create = before.isDelete() ? revision : before.create();
        change(
            new Version(revision, sub++, create, before.version() + 1, put.lease()),
            key,
            put.value());
      } else if (!before.isDelete()) {
        change(Version.deleted(revision, sub++), key, Bytes.EMPTY);
      }
    }
    return sub > 0;
  }

  private void change(Version version, Bytes key, Bytes value) {
    versions.put(key, version);
    writer.change(version, key, value);
  }
}
