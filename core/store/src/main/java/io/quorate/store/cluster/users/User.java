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
/// @param home the number of the group that this user owns, [#NO_HOME] or [#LOST_HOME]
public record User(
    String name,
    long id,
    @Nullable String password,
    long passwordVersion,
    List<String> roles,
    int home) {
  public static final int NO_HOME = 0;

  /// The home was deleted, or has another owner now. The user's calls reach no group.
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
              out.u32(user.home); // only from FeatureLevel.HOMES on
            }
          },
          in ->
              new User(
                  in.string(),
                  in.count(),
                  in.bool() ? in.string() : null,
                  in.count(),
                  in.strings(),
                  in.remaining() == 0 ? NO_HOME : in.u32()));

  public User {
    roles = List.copyOf(new TreeSet<>(roles));
  }

  public User(
      String name, long id, @Nullable String password, long passwordVersion, List<String> roles) {
    this(name, id, password, passwordVersion, roles, NO_HOME);
  }

  /// Whether the user has or had a home. Such a user has no roles, and never reaches `default`.
  public boolean isOwner() {
    return home != NO_HOME;
  }

  public User withHome(int group) {
    return new User(name, id, password, passwordVersion, roles, group);
  }

  public boolean isRoot() {
    return roles.contains(Role.ROOT);
  }

  /// Whether a login of the other one is still valid for this one.
  public boolean continues(User earlier) {
    return id == earlier.id && passwordVersion == earlier.passwordVersion;
  }

  public User withRole(String role) {
    var all = new ArrayList<>(roles);
    all.add(role);
    return new User(name, id, password, passwordVersion, all, home);
  }

  public User withoutRole(String role) {
    var left = roles.stream().filter(each -> !each.equals(role)).toList();
    return new User(name, id, password, passwordVersion, left, home);
  }

  /// Leaves out the password's hash.
  @Override
  public String toString() {
    return "User[name=" + name + ", id=" + id + ", roles=" + roles + "]";
  }
}
