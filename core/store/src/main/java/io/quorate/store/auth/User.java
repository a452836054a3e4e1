package io.quorate.store.auth;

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
public record User(
    String name, long id, @Nullable String password, long passwordVersion, List<String> roles) {
  /// The user that must exist while authentication is on.
  public static final String ROOT = "root";

  static final Codec<User> CODEC =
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
          },
          in ->
              new User(
                  in.string(),
                  in.count(),
                  in.bool() ? in.string() : null,
                  in.count(),
                  in.strings()));

  public User {
    roles = List.copyOf(new TreeSet<>(roles));
  }

  public boolean isRoot() {
    return roles.contains(Role.ROOT);
  }

  /// Whether a login of the other one is still valid for this one.
  public boolean continues(User earlier) {
    return id == earlier.id && passwordVersion == earlier.passwordVersion;
  }

  User withRole(String role) {
    var all = new ArrayList<>(roles);
    all.add(role);
    return new User(name, id, password, passwordVersion, all);
  }

  User withoutRole(String role) {
    var left = roles.stream().filter(each -> !each.equals(role)).toList();
    return new User(name, id, password, passwordVersion, left);
  }

  /// Leaves out the password's hash.
  @Override
  public String toString() {
    return "User[name=" + name + ", id=" + id + ", roles=" + roles + "]";
  }
}
