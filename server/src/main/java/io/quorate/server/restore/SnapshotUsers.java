package io.quorate.server.restore;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.Tenant;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreExport;
import io.quorate.store.state.snapshot.StoreImport;
import io.quorate.store.storage.mvcc.Version;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the users and roles of a snapshot. They precede its keys, so its beginning suffices.
public final class SnapshotUsers implements StoreImport.Sink {
  private static final int CHUNK = 1 << 16;

  private final StoreExport export = new StoreExport(this);
  private boolean hasReachedKeys;

  /// Reads the users and roles from a snapshot file of Quorate or etcd.
  static StoreImport.Users in(SeekableByteChannel file) throws IOException, MalformedException {
    if (BoltFile.begins(file)) {
      return new EtcdSnapshot(file).users();
    }
    var found = new SnapshotUsers();
    var in = Channels.newInputStream(file.position(0));
    var chunk = in.readNBytes(CHUNK);
    while (chunk.length > 0 && found.add(Bytes.of(chunk))) {
      chunk = in.readNBytes(CHUNK);
    }
    return found.export.users();
  }

  /// Takes the next bytes of a snapshot of Quorate.
  ///
  /// @return whether more users may follow
  public boolean add(Bytes chunk) throws MalformedException {
    export.add(chunk);
    return !hasReachedKeys;
  }

  /// Returns the users to export when a group is converted for etcd. They are taken from a snapshot
  /// of `default`. If the group belongs to a tenant, the cluster's administrators are left out,
  /// because the tenant may get the file and must not see their passwords.
  public StoreImport.Users ofGroup(String name) throws MalformedException {
    int group = export.numberOf(name);
    var all = export.users();
    var tenant = TenantUsers.of(name, group, all.users(), all.roles());
    boolean isHome = tenant.owner() != null || !tenant.users().isEmpty();
    var roles =
        all.roles().stream()
            .filter(role -> role.home() == User.NO_HOME)
            .map(role -> exported(role, role.name(), group))
            .filter(role -> !role.permissions().isEmpty())
            .toList();
    var names = roles.stream().map(Role::name).toList();
    var users = new ArrayList<User>();
    for (var user : all.users()) {
      if (!user.hasHome()
          && (user.isRoot() ? !isHome : user.roles().stream().anyMatch(names::contains))) {
        var kept =
            user.roles().stream().filter(role -> role.equals(Role.ROOT) || names.contains(role));
        users.add(new User(user.name(), 0, user.password(), 0, kept.toList()));
      }
    }
    var ofCluster = new StoreImport.Users(all.isEnabled(), all.revision(), users, roles);
    return isHome ? withTenant(ofCluster, tenant) : ofCluster;
  }

  private static Role exported(Role role, String name, int group) {
    var kept = role.permissions().stream().filter(each -> each.group() == group);
    return new Role(name, kept.map(each -> each.in(Permission.DEFAULT_GROUP)).toList());
  }

  /// Returns the users and roles to export when a tenant's group is converted for etcd.
  public static StoreImport.Users ofTenant(TenantUsers tenant) {
    return withTenant(new StoreImport.Users(true, 1, List.of(), List.of()), tenant);
  }

  /// Adds a tenant's users and roles to the given other users and roles. The tenant's users and
  /// roles get their short names, unless those are taken. The owner becomes an administrator.
  /// Authentication needs an administrator `root`, which is added without a password if the tenant
  /// has none.
  private static StoreImport.Users withTenant(StoreImport.Users others, TenantUsers tenant) {
    var roles = new TreeMap<String, Role>();
    others.roles().forEach(role -> roles.put(role.name(), role));
    var roleNames = new TreeMap<>(Map.of(Tenant.fullName(Role.ROOT, tenant.group()), Role.ROOT));
    for (var role : tenant.roles()) {
      var name = roleNames.computeIfAbsent(role.name(), full -> freeName(full, tenant, roles));
      roles.put(name, exported(role, name, role.home()));
    }
    var users = new TreeMap<String, User>();
    others.users().forEach(user -> users.put(user.name(), user));
    var owner = tenant.owner();
    if (owner != null) {
      users.put(owner.name(), new User(owner.name(), 0, owner.password(), 0, List.of(Role.ROOT)));
    }
    if (tenant.users().stream()
        .noneMatch(user ->
            user.isAdministrator()
                && Tenant.shortName(user.name(), tenant.group()).equals(User.ROOT))) {
      users.put(User.ROOT, new User(User.ROOT, 0, null, 0, List.of(Role.ROOT)));
    }
    for (var user : tenant.users()) {
      var name = freeName(user.name(), tenant, users);
      users.put(
          name,
          new User(
              name, 0, user.password(), 0, user.roles().stream().map(roleNames::get).toList()));
    }
    return new StoreImport.Users(
        true, others.revision(), List.copyOf(users.values()), List.copyOf(roles.values()));
  }

  private static String freeName(String full, TenantUsers tenant, Map<String, ?> taken) {
    var name = Tenant.shortName(full, tenant.group());
    return taken.containsKey(name) ? full : name;
  }

  @Override
  public void lease(long id, long ttlSeconds) {}

  @Override
  public void change(Version version, Bytes key, Bytes value) {
    hasReachedKeys = true;
  }
}
