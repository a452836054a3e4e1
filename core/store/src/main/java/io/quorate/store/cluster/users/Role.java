package io.quorate.store.cluster.users;

import io.quorate.base.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// A named set of permissions.
///
/// @param permissions ordered by key
public record Role(String name, List<Permission> permissions) {
  /// The role that may do everything. Users may have it even if it was never added (etcd-A1).
  public static final String ROOT = "root";

  public static final Codec<Role> CODEC =
      Codec.of(
          (role, out) -> {
            out.string(role.name);
            out.list(role.permissions, Permission.CODEC::write);
          },
          in -> new Role(in.string(), in.list(7, Permission.CODEC::read)));

  public Role {
    permissions = permissions.stream().sorted(Comparator.comparing(Permission::key)).toList();
  }

  /// Adds a permission, or replaces the type of the one with the same keys.
  public Role with(Permission granted) {
    var all = new ArrayList<>(permissions);
    all.replaceAll(each -> each.hasKeysOf(granted) ? granted : each);
    if (!all.contains(granted)) {
      all.add(granted);
    }
    return new Role(name, all);
  }

  public Role without(Predicate<Permission> isRevoked) {
    return new Role(name, permissions.stream().filter(isRevoked.negate()).toList());
  }
}
