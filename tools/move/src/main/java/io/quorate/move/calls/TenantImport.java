package io.quorate.move.calls;

import io.quorate.base.Bytes;
import io.quorate.move.ports.MoveException;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.Tenant;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreImport;
import java.util.List;
import java.util.TreeMap;

/// The users and roles of an etcd, converted to the form in which a tenant of Quorate gets them.
public record TenantImport(List<User> users, List<Role> roles) {
  /// A placeholder for the numeric fields of users and roles, whose real values the cluster assigns
  /// later. Its encoding is at least as long as that of any real value, so sizes are not
  /// underestimated.
  private static final int SOME_NUMBER = Integer.MAX_VALUE;

  /// Converts etcd's users and roles by giving them their full names, `NAME@GROUP`. If etcd has
  /// both `app` and `app@shop`, the latter is used, because programs switch to that login before a
  /// live migration.
  public static TenantImport of(StoreImport.Users ofEtcd, String group) {
    var users = new TreeMap<String, User>();
    for (var user : ofEtcd.users()) {
      var name = Tenant.fullName(user.name(), group);
      var roles = user.roles().stream().map(role -> Tenant.fullName(role, group)).toList();
      if (name.equals(user.name()) || !users.containsKey(name)) {
        users.put(
            name,
            new User(name, SOME_NUMBER, user.password(), SOME_NUMBER, roles, SOME_NUMBER, true));
      }
    }
    var roles = new TreeMap<String, Role>();
    for (var role : ofEtcd.roles()) {
      var name = Tenant.fullName(role.name(), group);
      // A role of etcd that is named `root@GROUP` must not become the tenant's role `root`. Nor may
      // two roles get the same full name.
      boolean becomesRoot = role.name().equals(Tenant.fullName(Role.ROOT, group));
      if (becomesRoot || roles.put(name, new Role(name, role.permissions(), SOME_NUMBER)) != null) {
        throw new MoveException(
            "two roles of etcd would have the name %s: rename one".formatted(name));
      }
    }
    return new TenantImport(List.copyOf(users.values()), List.copyOf(roles.values()));
  }

  /// Fails unless these users and roles fit into the tenant's size limit, together with those that
  /// the tenant keeps. Also fails if one of their names is taken outside the tenant.
  ///
  /// @param keepsOthers whether the tenant keeps the users and roles that etcd lacks
  /// @param allUsers the names of the users in the whole cluster
  public void check(
      TenantUsers present, boolean keepsOthers, List<String> allUsers, List<String> allRoles) {
    var sizes = new TreeMap<String, Long>();
    if (keepsOthers) {
      count(present.users(), present.roles(), sizes);
    }
    count(users, roles, sizes);
    long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
    if (bytes > Tenant.MAX_BYTES) {
      throw new MoveException(
          "the users and roles would take up %s bytes, but a tenant may have only %s: delete some in etcd"
              .formatted(bytes, Tenant.MAX_BYTES));
    }
    for (var user : users) {
      requireFree(user.name(), allUsers, present.userNames());
      if (Bytes.utf8(user.name()).length() > Tenant.MAX_NAME_BYTES) {
        throw new MoveException(
            "the name of a tenant's user may have only %s bytes: rename %s in etcd"
                .formatted(Tenant.MAX_NAME_BYTES, user.name()));
      }
    }
    roles.forEach(role -> requireFree(role.name(), allRoles, present.roleNames()));
  }

  private static void count(List<User> users, List<Role> roles, TreeMap<String, Long> sizes) {
    users.forEach(user -> sizes.put("user " + user.name(), Policy.sizeOf(User.CODEC, user)));
    roles.forEach(role -> sizes.put("role " + role.name(), Policy.sizeOf(Role.CODEC, role)));
  }

  private static void requireFree(String name, List<String> ofCluster, List<String> ofTenant) {
    if (ofCluster.contains(name) && !ofTenant.contains(name)) {
      throw new MoveException(
          "the name %s is taken outside the tenant: delete that user or role first"
              .formatted(name));
    }
  }
}
