package io.quorate.store.cluster.users;

import io.quorate.base.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// A named set of permissions.
///
/// @param permissions ordered by key
/// @param home the group of the [Tenant] that the role belongs to, or [User#NO_HOME]
public record Role(String name, List<Permission> permissions, int home) {
  /// The role that may do everything. Users may have it even if it was never added (etcd-A1).
  public static final String ROOT = "root";

  public static final Codec<Role> CODEC =
      Codec.of(
          (role, out) -> {
            out.string(role.name);
            out.list(role.permissions, Permission.CODEC::write);
            if (role.home != User.NO_HOME) {
              out.u32(role.home); // this field is written only from FeatureLevel.REVISION_FLOOR on
            }
          },
          in ->
              new Role(
                  in.string(),
                  in.list(7, Permission.CODEC::read),
                  in.remaining() == 0 ? User.NO_HOME : in.u32()));

  public Role {
    permissions = permissions.stream().sorted(Comparator.comparing(Permission::key)).toList();
  }

  public Role(String name, List<Permission> permissions) {
    this(name, permissions, User.NO_HOME);
  }

  /// Whether this is the role `root` of the cluster, or of its tenant.
  public boolean isRoot() {
    return name.equals(home == User.NO_HOME ? ROOT : Tenant.fullName(ROOT, Tenant.groupOf(name)));
  }

  /// Returns this role with its home and its permissions moved from the group `from` to the group
  /// `to`, which replaces it.
  Role moved(int from, int to) {
    var moved = permissions.stream().map(each -> each.group() == from ? each.in(to) : each);
    return new Role(name, moved.toList(), home == from ? to : home);
  }

  /// Adds a permission, or replaces the type of the one with the same keys.
  public Role with(Permission granted) {
    var all = new ArrayList<>(permissions);
    all.replaceAll(each -> each.hasKeysOf(granted) ? granted : each);
    if (!all.contains(granted)) {
      all.add(granted);
    }
    return new Role(name, all, home);
  }

  public Role without(Predicate<Permission> isRevoked) {
    return new Role(name, permissions.stream().filter(isRevoked.negate()).toList(), home);
  }
}
