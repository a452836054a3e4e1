package io.quorate.system.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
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
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.auth.Permission;
import io.quorate.api.auth.UserAddOptions;
import java.util.List;
import java.util.Random;

/// Draws calls of the service `Auth`, with few users and roles. Permissions cover the keys of
/// [DrawnCalls].
final class DrawnAuthCalls {
  static final String ROOT = "root";
  static final List<String> USERS = List.of(ROOT, "ann", "bob");

  private static final List<String> ROLES = List.of(ROOT, "app", "app", "ops", "ops");
  private static final List<String> PASSWORDS = List.of("one", "one", "one", "two");
  private static final List<List<String>> RANGES =
      List.of(
          List.of("a", ""),
          List.of("a", "b"),
          List.of("b", "k2"),
          List.of("k", "\0"),
          List.of("k1", ""),
          List.of("o", "p"),
          List.of("\0", "\0"),
          List.of("b", "a"),
          List.of("", ""));

  private final Random random;

  DrawnAuthCalls(Random random) {
    this.random = random;
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private String name(List<String> from) {
    return random.nextInt(40) == 0 ? pick(List.of("", "missing")) : pick(from);
  }

  AuthenticateRequest login(String user) {
    return AuthenticateRequest.newBuilder().setName(user).setPassword(pick(PASSWORDS)).build();
  }

  /// Draws the next call. Calls that grant rights are more frequent than those that revoke them.
  Message next() {
    var user = name(USERS);
    var role = name(ROLES);
    var range = pick(RANGES).stream().map(ByteString::copyFromUtf8).toList();
    return switch (random.nextInt(32)) {
      case 0, 1, 2 -> AuthEnableRequest.getDefaultInstance();
      case 3 ->
          random.nextInt(3) == 0
              ? AuthDisableRequest.getDefaultInstance()
              : AlarmRequest.getDefaultInstance();
      case 4 -> AuthStatusRequest.getDefaultInstance();
      case 5 -> login(user);
      case 6, 7, 8 -> addUser(user);
      case 9 -> AuthUserGetRequest.newBuilder().setName(user).build();
      case 10 -> AuthUserListRequest.getDefaultInstance();
      case 11 -> AuthUserDeleteRequest.newBuilder().setName(user).build();
      case 12 ->
          AuthUserChangePasswordRequest.newBuilder()
              .setName(user)
              .setPassword(pick(PASSWORDS))
              .build();
      case 13, 14, 15, 16 ->
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
      case 17 -> AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
      case 18, 19, 20 -> AuthRoleAddRequest.newBuilder().setName(role).build();
      case 21, 22 -> AuthRoleGetRequest.newBuilder().setRole(role).build();
      case 23 -> AuthRoleListRequest.getDefaultInstance();
      case 24 -> AuthRoleDeleteRequest.newBuilder().setRole(role).build();
      case 25, 26 ->
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(role)
              .setKey(range.getFirst())
              .setRangeEnd(range.getLast())
              .build();
      default -> grant(role, range);
    };
  }

  /// Root always gets a password, because the test could not continue without its token.
  private Message addUser(String user) {
    var add = AuthUserAddRequest.newBuilder().setName(user);
    return !user.equals(ROOT) && random.nextInt(10) == 0
        ? add.setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build()
        : add.setPassword(pick(PASSWORDS)).build();
  }

  private Message grant(String role, List<ByteString> range) {
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
    if (random.nextInt(40) > 0) {
      grant.setPerm(
          Permission.newBuilder()
              .setPermTypeValue(Math.min(random.nextInt(4), 2))
              .setKey(range.getFirst())
              .setRangeEnd(range.getLast()));
    }
    return grant.build();
  }
}
