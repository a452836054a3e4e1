package io.quorate.node.auth;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.AuthenticateRequest;
import io.quorate.base.Bytes;
import io.quorate.store.auth.Policy;
import java.nio.ByteBuffer;

/// Names the users and roles that an `Auth` call concerns, for the audit log.
final class AuditTarget {
  private static final String AUTH = "etcdserverpb.Auth/";

  private AuditTarget() {}

  /// Returns an empty text for other calls.
  static String of(String method, Bytes request, Policy policy) {
    try {
      return method.startsWith(AUTH)
          ? read(method.substring(AUTH.length()), request.asByteBuffer(), policy)
          : "";
    } catch (InvalidProtocolBufferException e) {
      return "";
    }
  }

  private static String read(String method, ByteBuffer request, Policy policy)
      throws InvalidProtocolBufferException {
    return switch (method) {
      case "Authenticate" -> {
        // An unknown name may be a password that was typed into the wrong field.
        var name = AuthenticateRequest.parseFrom(request).getName();
        yield policy.user(name) == null ? "" : name;
      }
      case "UserAdd" -> AuthUserAddRequest.parseFrom(request).getName();
      case "UserGet" -> AuthUserGetRequest.parseFrom(request).getName();
      case "UserDelete" -> AuthUserDeleteRequest.parseFrom(request).getName();
      case "UserChangePassword" -> AuthUserChangePasswordRequest.parseFrom(request).getName();
      case "UserGrantRole" -> {
        var grant = AuthUserGrantRoleRequest.parseFrom(request);
        yield grant.getUser() + " " + grant.getRole();
      }
      case "UserRevokeRole" -> {
        var revoke = AuthUserRevokeRoleRequest.parseFrom(request);
        yield revoke.getName() + " " + revoke.getRole();
      }
      case "RoleAdd" -> AuthRoleAddRequest.parseFrom(request).getName();
      case "RoleGet" -> AuthRoleGetRequest.parseFrom(request).getRole();
      case "RoleDelete" -> AuthRoleDeleteRequest.parseFrom(request).getRole();
      case "RoleGrantPermission" -> AuthRoleGrantPermissionRequest.parseFrom(request).getName();
      case "RoleRevokePermission" -> AuthRoleRevokePermissionRequest.parseFrom(request).getRole();
      default -> "";
    };
  }
}
