package io.quorate.move.calls;

import io.grpc.MethodDescriptor;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.auth.Permission;
import java.util.List;

/// Reads the users and roles of etcd or of Quorate. Each call needs the role `root`.
public record UserListing(Caller caller) {
  /// Sends a call, either to one [MemberClient] or to any of the [Members] of a side.
  public interface Caller {
    <Q, A> A call(MethodDescriptor<Q, A> method, Q request);
  }

  public List<String> names() {
    return caller
        .call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
        .getUsersList();
  }

  public List<String> roles() {
    return caller
        .call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
        .getRolesList();
  }

  List<String> rolesOf(String user) {
    return caller
        .call(AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(user).build())
        .getRolesList();
  }

  List<Permission> permissionsOf(String role) {
    return caller
        .call(AuthGrpc.getRoleGetMethod(), AuthRoleGetRequest.newBuilder().setRole(role).build())
        .getPermList();
  }
}
