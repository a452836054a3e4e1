package io.quorate.move.calls;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.errors.Failure;
import io.quorate.move.ports.Clock;
import io.quorate.move.ports.MoveException;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.cluster.users.User;
import io.quorate.store.state.snapshot.StoreImport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;

/// Changes the users and roles of Quorate, through etcd's API.
public record QuorateUsers(Members members, Clock clock) {

  public static boolean isEnabled(Members quorate) {
    return quorate
        .call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance())
        .getEnabled();
  }

  private UserListing present() {
    return new UserListing(members::call);
  }

  /// Makes the users and roles equal to those of a snapshot. If that is interrupted, a repetition
  /// completes it.
  public void set(StoreImport.Users wanted) {
    if (!wanted.isEnabled() && isEnabled(members)) {
      change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    }
    var _ = set(wanted.users(), wanted.roles(), present().names(), present().roles(), false);
    if (wanted.isEnabled()) {
      change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
  }

  /// Gives one tenant the users and roles of a snapshot. The calls must name the tenant's group.
  ///
  /// @param keepsOthers whether the tenant keeps the users and roles that etcd lacks
  /// @return the users whose password hashes were refused as too costly. Apart from the password,
  ///   they are set up like the others
  public List<String> set(TenantImport wanted, TenantUsers tenant, boolean keepsOthers) {
    wanted.check(tenant, keepsOthers, present().names(), present().roles());
    return set(wanted.users(), wanted.roles(), tenant.userNames(), tenant.roleNames(), keepsOthers);
  }

  private List<String> set(
      List<User> users,
      List<Role> roles,
      List<String> presentUsers,
      List<String> presentRoles,
      boolean keepsOthers) {
    var surplusRoles = new TreeSet<>(presentRoles);
    roles.forEach(role -> set(role, surplusRoles.remove(role.name())));
    var surplusUsers = new TreeSet<>(presentUsers);
    var refused = new ArrayList<String>();
    for (var user : users) {
      try {
        setLogin(user, surplusUsers.remove(user.name()));
      } catch (MoveException e) {
        if (!e.is(Failure.PASSWORD_TOO_COSTLY)) {
          throw e;
        }
        refused.add(user.name());
      }
      setRoles(user);
    }
    if (!keepsOthers) {
      surplusUsers.forEach(this::delete);
      surplusRoles.forEach(role ->
          change(
              AuthGrpc.getRoleDeleteMethod(),
              AuthRoleDeleteRequest.newBuilder().setRole(role).build()));
    }
    return refused;
  }

  private void set(Role role, boolean exists) {
    if (!exists) {
      change(
          AuthGrpc.getRoleAddMethod(),
          AuthRoleAddRequest.newBuilder().setName(role.name()).build());
    }
    if (role.isRoot()) {
      return; // the role `root` may do everything, so it needs no permissions
    }
    var wanted =
        role.permissions().stream()
            .map(each ->
                Permission.newBuilder()
                    .setPermTypeValue(each.type().number())
                    .setKey(ByteString.copyFrom(each.key().asByteBuffer()))
                    .setRangeEnd(ByteString.copyFrom(each.rangeEnd().asByteBuffer()))
                    .build())
            .toList();
    var present = present().permissionsOf(role.name());
    present.stream()
        .filter(each -> !wanted.contains(each))
        .forEach(each ->
            change(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder()
                    .setRole(role.name())
                    .setKey(each.getKey())
                    .setRangeEnd(each.getRangeEnd())
                    .build()));
    wanted.stream()
        .filter(each -> !present.contains(each))
        .forEach(each ->
            change(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(role.name())
                    .setPerm(each)
                    .build()));
  }

  /// Gives a user the wanted password, or none. No call reports whether a user has a password, so a
  /// user that should have none is deleted and added again. An administrator is not deleted while
  /// authentication is on, because this command may be logged in as that user.
  private void setLogin(User user, boolean exists) {
    var name = user.name();
    var hash = user.password();
    if (hash == null) {
      if (!exists || !user.isRoot() || !isEnabled(members)) {
        addAgain(name, "");
      }
    } else if (!exists || !setPassword(name, hash)) {
      // Adding a user does not accept a password hash, so the user gets a random password until the
      // hash is set.
      addAgain(name, "%x%x".formatted(clock.random(), clock.random()));
      var _ = setPassword(name, hash);
    }
  }

  private void setRoles(User user) {
    var name = user.name();
    present().rolesOf(name).stream()
        .filter(role -> !user.roles().contains(role))
        .forEach(role ->
            change(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(role).build()));
    user.roles()
        .forEach(role ->
            change(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(role).build()));
  }

  /// Deletes a user, and adds it again.
  ///
  /// @param password the user's password, or empty for none
  private void addAgain(String user, String password) {
    delete(user);
    change(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setPassword(password)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(password.isEmpty()))
            .build());
  }

  /// Sets a user's password from its hash.
  ///
  /// @return false if the user was added without a password, so that none can be set
  private boolean setPassword(String user, String hash) {
    var encoded = Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8));
    try {
      change(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder()
              .setName(user)
              .setHashedPassword(encoded)
              .build());
      return true;
    } catch (MoveException e) {
      if (e.is(Failure.NO_PASSWORD_TO_CHANGE)) {
        return false;
      }
      throw e;
    }
  }

  private void delete(String user) {
    change(
        AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(user).build());
  }

  /// Makes a change, and ignores the errors which say that it is already made. A repeated move gets
  /// such errors.
  private <Q, A> void change(MethodDescriptor<Q, A> method, Q request) {
    try {
      members.change(method, request);
    } catch (MoveException e) {
      if (!e.is(
          Failure.USER_EXISTS,
          Failure.ROLE_EXISTS,
          Failure.USER_NOT_FOUND,
          Failure.ROLE_NOT_FOUND,
          Failure.ROLE_NOT_GRANTED,
          Failure.PERMISSION_NOT_GRANTED)) {
        throw e;
      }
    }
  }
}
