package io.quorate.store.state.snapshot;

import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.etcd.session.StoredAnswer;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.MetaKey;
import java.util.TreeSet;

/// Removes the sessions from restored data, together with their leases and the keys attached to
/// those. Each lease gets a revision of its own, as if it had been revoked. Also removes
/// transactions across groups, which had not taken effect here at the moment of the snapshot.
///
/// No node uses the engine yet, so the changes need not be atomic. They are written in small
/// batches, because `quorate snapshot restore` has a small heap.
final class SessionRemoval {
  private static final long BATCH_BYTES = 1 << 20;

  private final Engine engine;
  private final TreeSet<Long> leases = new TreeSet<>();
  private Memtable changes = new Memtable();

  private SessionRemoval(Engine engine) {
    this.engine = engine;
  }

  /// @param newest the newest revision in the engine
  /// @return the newest revision afterwards
  static long from(Engine engine, long newest) {
    var removal = new SessionRemoval(engine);
    removal.removeSessions();
    TransactionRecord.RECORDS.forEach(
        engine, (_, record) -> TransactionRecord.put(removal.changes, record.id(), null));
    long last = newest;
    for (long lease : removal.leases) {
      last = removal.revoke(lease, last);
    }
    removal.write();
    return last;
  }

  private void removeSessions() {
    SessionState.RECORDS.forEach(
        engine,
        (key, state) -> {
          leases.add(state.lease());
          SessionState.put(changes, MetaKey.numberIn(key, 0), null);
          writeIfLarge();
        });
    StoredAnswer.RECORDS.forEach(
        engine,
        (key, _) -> {
          StoredAnswer.RECORDS.put(changes, key, null, 0);
          writeIfLarge();
        });
  }

  /// @return the newest revision afterwards
  private long revoke(long lease, long newest) {
    int deleted = 0;
    try (var attached = new EngineKeys(engine).attached(lease)) {
      while (attached.next()) {
        changes.addDelete(attached.key(), newest + 1, deleted++, attached.version());
        writeIfLarge();
      }
    }
    Lease.put(changes, lease, null);
    return deleted == 0 ? newest : newest + 1;
  }

  private void writeIfLarge() {
    if (changes.bytes() >= BATCH_BYTES) {
      write();
    }
  }

  private void write() {
    var batch = new Batch();
    changes.addTo(batch);
    engine.write(batch);
    changes = new Memtable();
  }
}
