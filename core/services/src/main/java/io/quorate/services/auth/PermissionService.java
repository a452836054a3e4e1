package io.quorate.services.auth;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.PermissionsRequest;
import io.quorate.api.quorate.PermissionsResponse;
import io.quorate.api.quorate.RolePermission;
import io.quorate.api.quorate.UsersGrpc;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.User;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Lists the permissions of a user in all groups. etcd's `RoleGet` shows only those of one group.
final class PermissionService {
  static final MethodTable<PermissionService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  UsersGrpc.getPermissionsMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  call -> AuthService.toGetUser(call.request().getName()))
              .auditTarget((it, _) -> it.getName())
              .unary(PermissionService::list));

  private static final String ALL_GROUPS = "*";
  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  private final ServedGroup served;

  /// Creates the service on top of `served`, which is the group `default`.
  PermissionService(ServedGroup served) {
    this.served = served;
  }

  private void list(Rpc.Metadata metadata, PermissionsRequest request, Rpc.Reply reply) {
    served.afterBarrier(reply, () -> answer(metadata, request.getName(), reply));
  }

  private void answer(Rpc.Metadata metadata, String name, Rpc.Reply reply) {
    int home = metadata.caller().home();
    var view = new PolicyView(served.store().policy(), home, nameOf(home));
    var user = view.userFor(metadata.caller().permit().user(), name);

    if (user == null) {
      reply.fail(Failure.USER_NOT_FOUND);
      return;
    }
    var permissions =
        user.roles().stream()
            .flatMap(role -> permissionsOf(role, user, view))
            .sorted(
                Comparator.comparing(RolePermission::getRole)
                    .thenComparing(RolePermission::getGroup));
    reply.complete(PermissionsResponse.newBuilder().addAllPermissions(permissions.toList()));
  }

  /// The permissions that one role gives a user. The role may be missing from the policy, because a
  /// user may have the role `root` even if it was never added.
  private Stream<RolePermission> permissionsOf(String name, User user, PolicyView view) {
    var role =
        requireNonNullElse(view.policy().roles().get(name), new Role(name, List.of(), user.home()));
    var shown = RolePermission.newBuilder().setRole(view.shownRoles(List.of(name)).getFirst());

    if (role.isRoot()) {
      shown.setGroup(user.hasHome() ? nameOf(user.home()) : ALL_GROUPS);
      return Stream.of(
          shown
              .setMayRead(true)
              .setMayWrite(true)
              .setKey(ZERO_BYTE)
              .setRangeEnd(ZERO_BYTE)
              .build());
    }
    return role.permissions().stream()
        .filter(each -> !nameOf(each.group()).isEmpty())
        .map(each ->
            shown
                .setGroup(nameOf(each.group()))
                .setMayRead(each.type() != Permission.Type.WRITE)
                .setMayWrite(each.type() != Permission.Type.READ)
                .setKey(ByteString.copyFrom(each.key().asByteBuffer()))
                .setRangeEnd(ByteString.copyFrom(each.rangeEnd().asByteBuffer()))
                .build());
  }

  /// The name of a group; empty if there is no such group.
  private String nameOf(int group) {
    return requireNonNullElse(served.store().groups().nameOf(group), "");
  }
}
