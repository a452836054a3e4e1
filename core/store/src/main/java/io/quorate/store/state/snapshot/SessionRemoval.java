package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Outcome.Settled;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.SessionState;
import io.quorate.store.storage.mvcc.StoredSessions;
import io.quorate.store.storage.mvcc.StoredTransactions;
import io.quorate.store.storage.mvcc.Version;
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
    StoredTransactions.read(engine, record -> removal.changes.putTransaction(record.id(), null));
    long last = newest;
    for (long lease : removal.leases) {
      last = removal.revoke(lease, last);
    }
    removal.write();
    return last;
  }

  private void removeSessions() {
    StoredSessions.read(
        engine,
        new StoredSessions.Sink() {
          @Override
          public void session(long id, SessionState state) {
            leases.add(state.lease());
            changes.putSession(id, null);
            writeIfLarge();
          }

          @Override
          public void answer(long session, long number, Settled answer) {
            changes.putAnswer(session, number, null);
            writeIfLarge();
          }
        });
  }

  /// @return the newest revision afterwards
  private long revoke(long lease, long newest) {
    int deleted = 0;
    try (var attached = new EngineKeys(engine).attached(lease)) {
      while (attached.next()) {
        var version = Version.deleted(newest + 1, deleted++);
        var keyValue = KeyValues.encode(attached.key(), version, Bytes.EMPTY);
        changes.add(version.ofSize(keyValue.length()), keyValue, attached.version());
        writeIfLarge();
      }
    }
    changes.putLease(lease, null);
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
