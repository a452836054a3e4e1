package io.quorate.store.cluster.users;

import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.memtable.Memtable;
import java.util.List;
import java.util.function.IntPredicate;

/// Prepares the policy of a new cluster, in an engine that no node uses yet.
public final class RestoredPolicy {
  private static final long BATCH_BYTES = 1 << 20;

  private final Engine engine;
  private Memtable changes = new Memtable();

  private RestoredPolicy(Engine engine) {
    this.engine = engine;
  }

  /// Adapts the policy of a restored snapshot. Keeps its users and roles, but removes its tokens,
  /// its minimum version, the owners of its sessions, and the permissions in groups that are not
  /// restored.
  ///
  /// @return whether there is a policy. If so, the store needs the feature level of users
  public static boolean fromSnapshot(Engine engine, IntPredicate isRestored) {
    var restored = new RestoredPolicy(engine);
    for (int kind : List.of(AuthRecords.TOKEN, AuthRecords.MIN_VERSION, AuthRecords.OWNER)) {
      AuthRecords.read(
          engine,
          kind,
          (name, _) -> AuthRecords.put(restored.memtable(), AuthRecords.key(kind, name), null));
    }
    restored.write();
    var policy = new Policy(engine, restored::memtable);
    if (policy.version() == 0) {
      return false;
    }
    policy.keepGroups(isRestored);
    // The policy's version is raised in order to invalidate the tokens that were signed before the
    // restore.
    policy.set(policy.version() + 1, policy.isEnabled());
    restored.write();
    return true;
  }

  /// Stores the users and roles of another system in an engine without a policy.
  ///
  /// @param revision the revision of the other system's users and roles
  /// @param users the users to import. Their ids and password versions are ignored
  /// @return whether there is a policy. If so, the store needs the feature level of users
  public static boolean imported(
      Engine engine, boolean isEnabled, long revision, List<User> users, List<Role> roles) {
    if (!isEnabled && users.isEmpty() && roles.isEmpty()) {
      return false;
    }
    var restored = new RestoredPolicy(engine);
    var policy = new Policy(engine, restored::memtable);
    long version = Math.max(Math.max(1, revision), users.size());
    long id = 0;
    for (var user : users) {
      policy.put(new User(user.name(), ++id, user.password(), version, user.roles()));
    }
    roles.forEach(policy::put);
    policy.set(version, isEnabled);
    restored.write();
    return true;
  }

  private Memtable memtable() {
    if (changes.bytes() >= BATCH_BYTES) {
      write();
    }
    return changes;
  }

  private void write() {
    var batch = new Batch();
    changes.addTo(batch);
    engine.write(batch);
    changes = new Memtable();
  }
}
