package io.quorate.store.state.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.users.RestoredPolicy;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.lease.Lease;
import io.quorate.store.state.snapshot.SnapshotReader.Restored;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.Memtable;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.mvcc.Version;
import java.util.List;

/// Fills an empty engine with the data of etcd, as the initial state of a new cluster. It writes
/// small batches, so memory does not grow with the data.
public final class StoreImport {
  private static final long BATCH_BYTES = 1 << 20;

  /// Receives the leases and the changes of keys, during an import or an export.
  public interface Sink {
    Sink NONE =
        new Sink() {
          @Override
          public void lease(long id, long ttlSeconds) {}

          @Override
          public void change(Version version, Bytes key, Bytes value) {}
        };

    void lease(long id, long ttlSeconds);

    /// Receives one change of a key. The changes arrive in the order of their revisions.
    void change(Version version, Bytes key, Bytes value);
  }

  /// The users and roles of a snapshot, for an import or an export.
  ///
  /// @param isEnabled whether authentication is on
  /// @param revision etcd's count of the changes to users and roles
  public record Users(boolean isEnabled, long revision, List<User> users, List<Role> roles) {}

  private final Engine engine;
  private Memtable changes = new Memtable();

  public StoreImport(Engine engine) {
    this.engine = engine;
  }

  public Sink sink() {
    return new Sink() {
      @Override
      public void lease(long id, long ttlSeconds) {
        Lease.put(changes, id, new Lease(ttlSeconds, 0));
        writeIfLarge();
      }

      @Override
      public void change(Version version, Bytes key, Bytes value) {
        var keyValue = KeyValues.encode(key, version, value);
        var superseded =
            version.isCreation() || changes.newest(key) != null
                ? null
                : new EngineKeys(engine).live(key, Keys.NEWEST);
        changes.add(version.ofSize(keyValue.length()), keyValue, superseded);
        writeIfLarge();
      }
    };
  }

  private void writeIfLarge() {
    if (changes.bytes() >= BATCH_BYTES) {
      write(new Batch());
    }
  }

  private void write(Batch batch) {
    changes.addTo(batch);
    engine.write(batch);
    changes = new Memtable();
  }

  /// Completes the import, and makes the imported state durable.
  ///
  /// @param checksum identifies the imported file
  /// @param revisions the revisions of the new store
  /// @param purged the last compaction whose discarded versions were left out of the import. If the
  ///   store has a later compaction, the node deletes the versions which that one discards
  public Restored finish(Bytes checksum, Meta.Revisions revisions, long purged, Users users) {
    boolean hasPolicy =
        RestoredPolicy.imported(engine, users.isEnabled, users.revision, users.users, users.roles);
    long origin = SnapshotReader.origin(checksum, revisions, GroupDirectory.EMPTY);
    var batch = new Batch();
    Meta.putOrigin(batch, origin);
    Meta.putFeatureLevel(batch, revisions.neededLevel(hasPolicy ? FeatureLevel.USERS.number() : 0));
    Meta.putRevisions(batch, revisions);
    Meta.putPurgeProgress(batch, Meta.PurgeProgress.upTo(purged));
    write(batch);
    engine.sync();
    return new Restored(revisions, origin);
  }
}
