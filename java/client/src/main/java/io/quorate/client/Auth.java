package io.quorate.client;

import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.quorate.LogOutRequest;
import io.quorate.api.quorate.PermissionsRequest;
import io.quorate.api.quorate.UsersGrpc;
import io.quorate.client.core.View;
import java.util.List;

/// Manages users and roles. While authentication is on, this needs the role `root`, except that
/// users may look at themselves and at their roles.
///
/// Users and roles belong to the whole cluster. Permissions belong to the client's group: see
/// [QuorateClient#inGroup]. Their keys are whole keys, without regard to the client's namespace.
public final class Auth {
  private final Calls inGroup;
  private final Calls calls;

  Auth(Calls inGroup) {
    this.inGroup = inGroup;
    this.calls = inGroup.with(inGroup.view().inGroup(View.DEFAULT_GROUP));
  }

  /// Turns authentication on. The user `root` must exist, and have the role `root`.
  public void enable() {
    calls.change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  /// Turns authentication off. Users and roles remain.
  public void disable() {
    calls.change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
  }

  /// Returns whether authentication is on.
  public AuthStatus status() {
    var response =
        calls.readSettled(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    return new AuthStatus(response.getEnabled(), response.getAuthRevision());
  }

  /// Invalidates the client's token on all nodes, and ends the watches that use the token. A client
  /// with a password logs in again at its next call.
  public void logOut() {
    calls.write(UsersGrpc.getLogOutMethod(), LogOutRequest.getDefaultInstance());
  }

  /// Adds a user without roles.
  ///
  /// @param password at most 72 bytes
  public void addUser(String name, String password) {
    var request = AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build();
    calls.change(AuthGrpc.getUserAddMethod(), request);
  }

  /// Adds a user who can log in only by a client certificate with this common name.
  public void addUserWithoutPassword(String name) {
    var options = UserAddOptions.newBuilder().setNoPassword(true);
    var request = AuthUserAddRequest.newBuilder().setName(name).setOptions(options).build();
    calls.change(AuthGrpc.getUserAddMethod(), request);
  }

  /// Deletes a user, and invalidates the user's tokens.
  public void deleteUser(String name) {
    var request = AuthUserDeleteRequest.newBuilder().setName(name).build();
    calls.change(AuthGrpc.getUserDeleteMethod(), request);
  }

  /// Sets a new password, and invalidates the user's tokens. The call fails for a user who was
  /// added without a password.
  public void changePassword(String user, String password) {
    var request =
        AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password).build();
    calls.change(AuthGrpc.getUserChangePasswordMethod(), request);
  }

  /// Returns the names of all users, in order.
  public List<String> users() {
    var request = AuthUserListRequest.getDefaultInstance();
    return List.copyOf(calls.readSettled(AuthGrpc.getUserListMethod(), request).getUsersList());
  }

  /// Returns the roles of a user.
  public List<String> rolesOf(String user) {
    var request = AuthUserGetRequest.newBuilder().setName(user).build();
    return List.copyOf(calls.readSettled(AuthGrpc.getUserGetMethod(), request).getRolesList());
  }

  /// Returns what the roles of a user allow in all groups, ordered by role, group and key.
  public List<RolePermission> permissionsOfUser(String user) {
    var request = PermissionsRequest.newBuilder().setName(user).build();
    return calls
        .readSettled(UsersGrpc.getPermissionsMethod(), request)
        .getPermissionsList()
        .stream()
        .map(each -> {
          var ofWriter = each.getMayRead() ? Permission.Access.READWRITE : Permission.Access.WRITE;
          var keys = new KeyRange(Wire.bytes(each.getKey()), Wire.bytes(each.getRangeEnd()));
          var access = each.getMayWrite() ? ofWriter : Permission.Access.READ;
          return new RolePermission(each.getRole(), each.getGroup(), new Permission(access, keys));
        })
        .toList();
  }

  /// Gives a user a role. The role `root` allows everything, and need not be added first.
  public void grantRole(String user, String role) {
    var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    calls.change(AuthGrpc.getUserGrantRoleMethod(), request);
  }

  /// Takes a role away from a user.
  public void revokeRole(String user, String role) {
    var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
    calls.change(AuthGrpc.getUserRevokeRoleMethod(), request);
  }

  /// Adds a role without permissions.
  public void addRole(String name) {
    calls.change(
        AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(name).build());
  }

  /// Deletes a role, and takes it away from all users.
  public void deleteRole(String name) {
    var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
    calls.change(AuthGrpc.getRoleDeleteMethod(), request);
  }

  /// Returns the names of all roles, in order.
  public List<String> roles() {
    var request = AuthRoleListRequest.getDefaultInstance();
    return List.copyOf(calls.readSettled(AuthGrpc.getRoleListMethod(), request).getRolesList());
  }

  /// Returns the permissions of a role in the client's group.
  public List<Permission> permissionsOf(String role) {
    var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
    return inGroup.readSettled(AuthGrpc.getRoleGetMethod(), request).getPermList().stream()
        .map(each ->
            new Permission(
                Permission.Access.valueOf(each.getPermType().name()),
                new KeyRange(Wire.bytes(each.getKey()), Wire.bytes(each.getRangeEnd()))))
        .toList();
  }

  /// Gives a role a permission in the client's group. It replaces any earlier permission for the
  /// same range.
  public void grantPermission(String role, Permission.Access access, KeyRange range) {
    var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
    request
        .getPermBuilder()
        .setPermType(io.quorate.api.auth.Permission.Type.valueOf(access.name()))
        .setKey(Wire.bytes(range.key()))
        .setRangeEnd(Wire.bytes(range.end()));
    inGroup.change(AuthGrpc.getRoleGrantPermissionMethod(), request.build());
  }

  /// Removes a role's permission for exactly this range in the client's group.
  public void revokePermission(String role, KeyRange range) {
    var request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(Wire.bytes(range.key()))
            .setRangeEnd(Wire.bytes(range.end()))
            .build();
    inGroup.change(AuthGrpc.getRoleRevokePermissionMethod(), request);
  }
}
