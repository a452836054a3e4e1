package io.quorate.store.cluster.users;

import io.quorate.base.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A user.
///
/// @param id never 0. A later user with the same name has another one
/// @param password its bcrypt hash; null for a user who logs in only with a certificate
/// @param passwordVersion the version of the policy that set the password
/// @param roles their names, sorted
/// @param home the number of the group that `default` stands for in this user's calls, [#NO_HOME]
///   or [#LOST_HOME]
/// @param isTenantUser whether the user belongs to the [Tenant] of its home. Any other user with a
///   home is the owner of that home
public record User(
    String name,
    long id,
    @Nullable String password,
    long passwordVersion,
    List<String> roles,
    int home,
    boolean isTenantUser) {
  public static final int NO_HOME = 0;

  /// The value of `home` for a user whose home group was deleted, or has another owner now. The
  /// calls of such a user reach no group.
  public static final int LOST_HOME = -1;

  /// The user that must exist while authentication is on.
  public static final String ROOT = "root";

  public static final Codec<User> CODEC =
      Codec.of(
          (user, out) -> {
            out.string(user.name);
            out.varint(user.id);
            out.bool(user.password != null);
            if (user.password != null) {
              out.string(user.password);
            }
            out.varint(user.passwordVersion);
            out.strings(user.roles);
            if (user.home != NO_HOME) {
              out.u32(user.home); // this field is written only from FeatureLevel.HOMES on
            }
            if (user.isTenantUser) {
              out.bool(true); // this field is written only from FeatureLevel.REVISION_FLOOR on
            }
          },
          in ->
              new User(
                  in.string(),
                  in.count(),
                  in.bool() ? in.string() : null,
                  in.count(),
                  in.strings(),
                  in.remaining() == 0 ? NO_HOME : in.u32(),
                  in.remaining() > 0 && in.bool()));

  public User {
    roles = List.copyOf(new TreeSet<>(roles));
  }

  public User(
      String name, long id, @Nullable String password, long passwordVersion, List<String> roles) {
    this(name, id, password, passwordVersion, roles, NO_HOME, false);
  }

  /// Whether the user is confined to a tenant's group, which is the user's [#home]. Such a user
  /// never reaches another group, even after losing that one.
  public boolean hasHome() {
    return home != NO_HOME;
  }

  /// Whether the user is the owner of a tenant's group, which is then the user's [#home]. An owner
  /// has no roles.
  public boolean isOwner() {
    return home > NO_HOME && !isTenantUser;
  }

  /// Whether the user is an administrator of a [Tenant]: the user may do everything in the tenant's
  /// group, and manage its users and roles.
  public boolean isAdministrator() {
    return isOwner() || roles.stream().anyMatch(this::isRootOfTenant);
  }

  /// Whether a role is `root` in this user's tenant. The user may have it even if it was never
  /// added.
  boolean isRootOfTenant(String role) {
    return isTenantUser && role.equals(Tenant.fullName(Role.ROOT, Tenant.groupOf(name)));
  }

  public User withPassword(@Nullable String hash, long version) {
    return new User(name, id, hash, version, roles, home, isTenantUser);
  }

  public User withHome(int group) {
    return new User(name, id, password, passwordVersion, roles, group, isTenantUser);
  }

  /// Whether the user has the role `root` of the cluster.
  public boolean isRoot() {
    return roles.contains(Role.ROOT);
  }

  /// Whether a login under an earlier record of the user is still valid: id and password version
  /// are unchanged.
  public boolean continues(User earlier) {
    return id == earlier.id && passwordVersion == earlier.passwordVersion;
  }

  public User withRole(String role) {
    var all = new ArrayList<>(roles);
    all.add(role);
    return new User(name, id, password, passwordVersion, all, home, isTenantUser);
  }

  public User withoutRole(String role) {
    var left = roles.stream().filter(each -> !each.equals(role)).toList();
    return new User(name, id, password, passwordVersion, left, home, isTenantUser);
  }

  /// Describes the user without the hash of the password.
  @Override
  public String toString() {
    return "User[name=" + name + ", id=" + id + ", roles=" + roles + "]";
  }
}
