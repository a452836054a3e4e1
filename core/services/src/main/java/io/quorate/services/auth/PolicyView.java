package io.quorate.services.auth;

import static java.util.Objects.requireNonNull;

import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.Tenant;
import io.quorate.store.cluster.users.User;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The users and roles as one caller sees and names them. A tenant's user sees only its [Tenant],
/// under short names. Any other caller sees everything, under full names.
///
/// @param home the group of the caller's tenant, or [User#NO_HOME]
/// @param group the name of that group
record PolicyView(Policy policy, int home, String group) {
  boolean isOfTenant() {
    return home != User.NO_HOME;
  }

  /// The name under which the policy stores a user. The owner of the tenant's group is stored under
  /// the given name, and the tenant's other users under their full names.
  String userName(String given) {
    var user = policy.user(given);
    return user != null && user.isOwner() && user.home() == home ? given : roleName(given);
  }

  /// Returns the name under which the policy stores the role that the caller calls `given`.
  String roleName(String given) {
    return isOfTenant() ? Tenant.fullName(given, group) : given;
  }

  @Nullable User user(String given) {
    var user = policy.user(userName(given));
    return user != null && sees(user.home()) ? user : null;
  }

  /// Finds the user that a caller asks about. A tenant's ordinary user always gets its own record.
  /// A lookup by name could give it the record of the group's owner, who may have the same short
  /// name.
  @Nullable User userFor(@Nullable User caller, String given) {
    return user(
        caller != null && caller.isTenantUser() && !caller.isAdministrator()
            ? caller.name()
            : given);
  }

  @Nullable Role role(String given) {
    var role = policy.roles().get(roleName(given));
    return role != null && sees(role.home()) ? role : null;
  }

  private boolean sees(int ofRecord) {
    return !isOfTenant() || ofRecord == home;
  }

  Collection<String> users() {
    return isOfTenant()
        ? policy.tenant(home).users().stream().map(this::shownUser).sorted().toList()
        : policy.users().keySet();
  }

  /// Returns the name under which the caller sees a stored user. That is normally the short name,
  /// but a user whose short name equals the name of the group's owner appears under its full name.
  private String shownUser(String stored) {
    var shortName = Tenant.shortName(stored, group);
    boolean isOwner = requireNonNull(policy.user(stored)).isOwner();
    return !isOwner && userName(shortName).equals(stored) ? shortName : stored;
  }

  List<String> roles() {
    return shownRoles(isOfTenant() ? policy.tenant(home).roles() : policy.roles().keySet());
  }

  List<String> shownRoles(Collection<String> stored) {
    return stored.stream()
        .map(name -> isOfTenant() ? Tenant.shortName(name, group) : name)
        .sorted()
        .toList();
  }
}
