package io.quorate.store.state.snapshot;

import io.quorate.store.etcd.commit.TransactionRecord;
import io.quorate.store.etcd.session.SessionState;
import io.quorate.store.etcd.session.StoredAnswer;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.MetaKey;

/// Removes the sessions from restored data, and also the transactions across groups that had not
/// taken effect in this group at the moment of the snapshot. The leases of the sessions stay until
/// they expire, because a lock's holder relies on its lease even while it is cut off from the
/// cluster.
///
/// No node uses the engine yet, so the changes need not be atomic. They are written in small
/// batches, because `quorate snapshot restore` has a small heap.
final class SessionRemoval {
  private static final long BATCH_BYTES = 1 << 20;

  private final Engine engine;
  private Memtable changes = new Memtable();

  private SessionRemoval(Engine engine) {
    this.engine = engine;
  }

  static void from(Engine engine) {
    var removal = new SessionRemoval(engine);
    removal.removeSessions();
    TransactionRecord.RECORDS.forEach(
        engine,
        (_, record) -> {
          TransactionRecord.delete(removal.changes, record);
          removal.writeIfLarge();
        });
    removal.write();
  }

  private void removeSessions() {
    SessionState.RECORDS.forEach(
        engine,
        (key, _) -> {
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
