package io.quorate.store.cluster.users;

import io.quorate.base.Codec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records of one [Tenant], with their full names, for an import or an export.
///
/// @param owner null if the group has none
/// @param users without the owner
public record TenantUsers(String group, @Nullable User owner, List<User> users, List<Role> roles) {
  /// The codec of a tenant's records. Each user and role is prefixed with its length, because its
  /// last fields are optional.
  public static final Codec<TenantUsers> CODEC =
      Codec.of(
          (all, out) -> {
            out.string(all.group);
            out.bool(all.owner != null);
            if (all.owner != null) {
              out.bytes(User.CODEC.encode(all.owner));
            }
            out.list(all.users, (user, to) -> to.bytes(User.CODEC.encode(user)));
            out.list(all.roles, (role, to) -> to.bytes(Role.CODEC.encode(role)));
          },
          in ->
              new TenantUsers(
                  in.string(),
                  in.bool() ? User.CODEC.decode(in.bytes()) : null,
                  in.list(1, from -> User.CODEC.decode(from.bytes())),
                  in.list(1, from -> Role.CODEC.decode(from.bytes()))));

  /// Selects the users and roles of the tenant in the group `home` from all those of the cluster.
  public static TenantUsers of(String group, int home, List<User> users, List<Role> roles) {
    var own = users.stream().filter(user -> user.home() == home).toList();
    return new TenantUsers(
        group,
        own.stream().filter(User::isOwner).findAny().orElse(null),
        own.stream().filter(User::isTenantUser).toList(),
        roles.stream().filter(role -> role.home() == home).toList());
  }

  public List<String> userNames() {
    return users.stream().map(User::name).toList();
  }

  public List<String> roleNames() {
    return roles.stream().map(Role::name).toList();
  }
}
