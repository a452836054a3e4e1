package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.users.AuthRecords;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.HeapEngines;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;

/// Extracts the data that etcd can hold from a snapshot file, while the file arrives. This is the
/// reverse of [StoreImport]. Only the records about users stay in memory.
///
/// Sessions, their answers and transactions across groups are left out. The lease of a session
/// becomes an ordinary lease.
public final class StoreExport {
  private final SnapshotParts parts = new SnapshotParts(this::addPart);
  private final Memtable authRecords = new Memtable();
  private final ImageReader pieces;
  private boolean hasHead;

  /// Creates an export that passes the snapshot's data to a sink.
  ///
  /// @param sink receives all leases in the order of their unsigned ids, and then all changes
  public StoreExport(StoreImport.Sink sink) {
    pieces = new ImageReader(new Filter(sink));
  }

  /// Takes the next bytes of the file. The caller verifies its SHA-256.
  public void add(Bytes chunk) throws MalformedException {
    parts.add(chunk);
  }

  private void addPart(Bytes part) throws MalformedException {
    if (hasHead) {
      pieces.add(part);
    }
    hasHead = true; // The file's head is skipped, because the image repeats its revisions.
  }

  /// Returns the revisions of the complete snapshot.
  ///
  /// @throws MalformedException if the snapshot is incomplete
  public Meta.Revisions revisions() throws MalformedException {
    return pieces.end().revisions();
  }

  /// Returns the number of the named group. The snapshot must be of `default`, which holds the
  /// directory of groups.
  public int numberOf(String group) throws MalformedException {
    return pieces
        .groups()
        .numberOf(group)
        .orElseThrow(() -> new MalformedException("the cluster has no group " + group));
  }

  /// The users and roles, which are complete before the first change. Only `default` has any.
  public StoreImport.Users users() {
    try (var engine = new HeapEngines().open("users")) {
      var batch = new Batch();
      authRecords.addTo(batch);
      engine.write(batch);
      var policy = new Policy(engine, Memtable::new);
      return new StoreImport.Users(
          policy.isEnabled(),
          policy.revision(),
          List.copyOf(policy.users().values()),
          List.copyOf(policy.roles().values()));
    }
  }

  private final class Filter implements ImageReader.Sink {
    private final StoreImport.Sink sink;

    Filter(StoreImport.Sink sink) {
      this.sink = sink;
    }

    @Override
    public void lease(long id, long ttlSeconds) {
      sink.lease(id, ttlSeconds);
    }

    @Override
    public void change(Version version, Bytes key, Bytes keyValue) {
      sink.change(version, key, KeyValues.value(keyValue));
    }

    @Override
    public void auth(Bytes key, Bytes value) {
      AuthRecords.put(authRecords, key.compact(), value.compact());
    }

    @Override
    public void transaction(TransactionRecord record) {}

    @Override
    public void session(long id, SessionState state) {}

    @Override
    public void answer(long session, long number, Settled answer) {}
  }
}
