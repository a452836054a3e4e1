package io.quorate.services.auth;

import com.google.protobuf.ByteString;
import io.quorate.api.AuthGrpc;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthRoleGetResponse;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleListResponse;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.AuthStatusResponse;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGetResponse;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.Node;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.PolicyChange;
import io.quorate.store.cluster.users.Role;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// etcd's `Auth`, except logins: reads and changes users and roles (etcd-A1, A11, A15, A19).
/// Permissions belong to the group that the call's metadata name.
final class AuthService {
  static final MethodTable<AuthService> METHODS =
      MethodTable.of(
          ApiMethod.of(AuthGrpc.getAuthEnableMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/enable")
              .unary(change(_ -> new PolicyChange.Enable())),
          ApiMethod.of(AuthGrpc.getAuthDisableMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/disable")
              .unary(change(_ -> new PolicyChange.Disable())),
          ApiMethod.of(AuthGrpc.getAuthStatusMethod(), Scope.CLUSTER, Right.OPEN)
              .at("auth/status")
              .unary(afterBarrier(AuthService::status)),
          ApiMethod.of(AuthGrpc.getUserAddMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/user/add")
              .auditTarget((it, _) -> it.getName())
              .unary(atOnce(AuthService::addUser)),
          ApiMethod.of(
                  AuthGrpc.getUserGetMethod(),
                  Scope.CLUSTER,
                  call -> toGetUser(call.request().getName()))
              .at("auth/user/get")
              .auditTarget((it, _) -> it.getName())
              .unary(afterBarrier(AuthService::user)),
          ApiMethod.of(AuthGrpc.getUserListMethod(), Scope.CLUSTER, Right.ROOT_READS)
              .at("auth/user/list")
              .unary(afterBarrier(AuthService::users)),
          ApiMethod.of(AuthGrpc.getUserDeleteMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/user/delete")
              .auditTarget((it, _) -> it.getName())
              .unary(change(it -> new PolicyChange.DeleteUser(it.getName()))),
          ApiMethod.of(AuthGrpc.getUserChangePasswordMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/user/changepw")
              .auditTarget((it, _) -> it.getName())
              .unary(afterBarrier(AuthService::changePassword)),
          ApiMethod.of(AuthGrpc.getUserGrantRoleMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/user/grant")
              .auditTarget((it, _) -> it.getUser() + " " + it.getRole())
              .unary(change(it -> new PolicyChange.GrantRole(it.getUser(), it.getRole()))),
          ApiMethod.of(AuthGrpc.getUserRevokeRoleMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/user/revoke")
              .auditTarget((it, _) -> it.getName() + " " + it.getRole())
              .unary(change(it -> new PolicyChange.RevokeRole(it.getName(), it.getRole()))),
          ApiMethod.of(AuthGrpc.getRoleAddMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/role/add")
              .auditTarget((it, _) -> it.getName())
              .unary(change(it -> new PolicyChange.AddRole(it.getName()))),
          ApiMethod.of(
                  AuthGrpc.getRoleGetMethod(),
                  Scope.ABOUT_GROUP,
                  call -> toGetRole(call.keys(), call.request().getRole()))
              .at("auth/role/get")
              .auditTarget((it, _) -> it.getRole())
              .unary(afterBarrier((service, call) -> service.inGroup(call, service::role))),
          ApiMethod.of(AuthGrpc.getRoleListMethod(), Scope.CLUSTER, Right.ROOT_READS)
              .at("auth/role/list")
              .unary(afterBarrier(AuthService::roles)),
          ApiMethod.of(AuthGrpc.getRoleDeleteMethod(), Scope.CLUSTER, Right.ROOT)
              .at("auth/role/delete")
              .auditTarget((it, _) -> it.getRole())
              .unary(change(it -> new PolicyChange.DeleteRole(it.getRole()))),
          ApiMethod.of(AuthGrpc.getRoleGrantPermissionMethod(), Scope.ABOUT_GROUP, Right.ROOT)
              .at("auth/role/grant")
              .auditTarget((it, _) -> it.getName())
              .unary(afterBarrier((service, call) -> service.inGroup(call, service::grant))),
          ApiMethod.of(AuthGrpc.getRoleRevokePermissionMethod(), Scope.ABOUT_GROUP, Right.ROOT)
              .at("auth/role/revoke")
              .auditTarget((it, _) -> it.getRole())
              .unary(afterBarrier((service, call) -> service.inGroup(call, service::revoke))));

  /// bcrypt ignores further bytes.
  private static final int MAX_PASSWORD_BYTES = 72;

  private static final ByteString ALL_KEYS_END = ByteString.copyFrom(new byte[1]);

  /// One call, with its decoded request.
  private record Call<T>(Rpc.Metadata metadata, T request, Rpc.Reply reply) {}

  private final ServedGroup served;
  private final MinPolicyVersions minVersions;
  private final AuthPorts.Passwords passwords;
  private final PasswordQueue queue;

  /// @param served the group `default`
  AuthService(
      ServedGroup served,
      MinPolicyVersions minVersions,
      AuthPorts.Passwords passwords,
      PasswordQueue queue) {
    this.served = served;
    this.minVersions = minVersions;
    this.passwords = passwords;
    this.queue = queue;
  }

  private static Demand toGetUser(String name) {
    return Demand.ofUser(user -> user.name().equals(name)).checked();
  }

  private static Demand toGetRole(KeyUses keys, String role) {
    return new Demand(
        user -> user.roles().contains(role), List.of(keys.use()), Demand.Answer.CHECKED, null);
  }

  private static <T> ApiMethod.Handler<AuthService, T> atOnce(
      BiConsumer<AuthService, Call<T>> then) {
    return (service, metadata, request, reply) ->
        then.accept(service, new Call<>(metadata, request, reply));
  }

  /// For a method that needs the newest users, roles and groups.
  private static <T> ApiMethod.Handler<AuthService, T> afterBarrier(
      BiConsumer<AuthService, Call<T>> then) {
    return atOnce((service, call) ->
        service.served.afterBarrier(call.reply, () -> then.accept(service, call)));
  }

  private static <T> ApiMethod.Handler<AuthService, T> change(Function<T, PolicyChange> change) {
    return atOnce((service, call) -> service.propose(call, change.apply(call.request)));
  }

  private ResponseHeader header() {
    return served.header(served.store().revision());
  }

  private <T> void inGroup(Call<T> call, ObjIntConsumer<Call<T>> then) {
    var name = call.metadata.groupName();
    var entry = served.store().groups().named(name);
    if (entry != null || name.equals(GroupEntry.DEFAULT)) {
      then.accept(call, entry == null ? Node.DEFAULT_GROUP : entry.number());
    } else {
      call.reply.fail(RpcError.unknownGroup(name));
    }
  }

  // Reads

  private void status(Call<AuthStatusRequest> call) {
    var policy = minVersions.policy();
    call.reply.complete(
        AuthStatusResponse.newBuilder()
            .setHeader(header())
            .setEnabled(policy.isEnabled())
            .setAuthRevision(policy.revision()));
  }

  private void user(Call<AuthUserGetRequest> call) {
    var user = minVersions.policy().user(call.request.getName());
    if (user == null) {
      call.reply.fail(Failure.USER_NOT_FOUND);
    } else {
      call.reply.complete(
          AuthUserGetResponse.newBuilder().setHeader(header()).addAllRoles(user.roles()));
    }
  }

  private void users(Call<AuthUserListRequest> call) {
    call.reply.complete(
        AuthUserListResponse.newBuilder()
            .setHeader(header())
            .addAllUsers(minVersions.policy().users().keySet()));
  }

  private void roles(Call<AuthRoleListRequest> call) {
    call.reply.complete(
        AuthRoleListResponse.newBuilder()
            .setHeader(header())
            .addAllRoles(minVersions.policy().roles().keySet()));
  }

  private void role(Call<AuthRoleGetRequest> call, int group) {
    var role = minVersions.policy().roles().get(call.request.getRole());
    if (role == null) {
      call.reply.fail(Failure.ROLE_NOT_FOUND);
      return;
    }
    var response = AuthRoleGetResponse.newBuilder().setHeader(header());
    if (role.name().equals(Role.ROOT)) {
      response
          .addPermBuilder()
          .setPermTypeValue(Permission.Type.READWRITE.number())
          .setRangeEnd(ALL_KEYS_END);
    } else {
      for (var each : role.permissions()) {
        if (each.group() == group) {
          response
              .addPermBuilder()
              .setPermTypeValue(each.type().number())
              .setKey(ByteString.copyFrom(each.key().asByteBuffer()))
              .setRangeEnd(ByteString.copyFrom(each.rangeEnd().asByteBuffer()));
        }
      }
    }
    call.reply.complete(response);
  }

  // Changes

  private void addUser(Call<AuthUserAddRequest> call) {
    var name = call.request.getName();
    if (call.request.getOptions().getNoPassword()) {
      propose(call, new PolicyChange.AddUser(name, null));
    } else {
      hash(call, call.request.getPassword(), hash -> new PolicyChange.AddUser(name, hash));
    }
  }

  /// Without a password, the request may have a hash in base64 (etcd-A15).
  private void changePassword(Call<AuthUserChangePasswordRequest> call) {
    var name = call.request.getName();
    var user = minVersions.policy().user(name);
    if (user != null && user.password() == null) {
      call.reply.fail(Failure.NO_PASSWORD_TO_CHANGE); // The policy would ignore the password.
      return;
    }
    if (!call.request.getPassword().isEmpty()) {
      hash(call, call.request.getPassword(), hash -> new PolicyChange.ChangePassword(name, hash));
      return;
    }
    var hash = decoded(call.request.getHashedPassword());
    if (hash == null) {
      call.reply.fail(
          Failure.INVALID_REQUEST, "quorate: hashedPassword must be a bcrypt hash in base64");
    } else {
      propose(call, new PolicyChange.ChangePassword(name, hash));
    }
  }

  private static @Nullable String decoded(String base64) {
    try {
      var hash = Base64.getDecoder().decode(base64);
      return hash.length > MAX_PASSWORD_BYTES ? null : new String(hash, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private void hash(Call<?> call, String password, Function<String, PolicyChange> change) {
    if (Bytes.utf8(password).length() > MAX_PASSWORD_BYTES) {
      call.reply.fail(Failure.PASSWORD_TOO_LONG);
    } else {
      queue.submit(
          call.metadata,
          call.reply,
          () -> passwords.hash(password),
          hash -> propose(call, change.apply(hash)));
    }
  }

  private void grant(Call<AuthRoleGrantPermissionRequest> call, int group) {
    if (!call.request.hasPerm()) {
      call.reply.fail(Failure.PERMISSION_NOT_GIVEN);
      return;
    }
    var asked = call.request.getPerm();
    try {
      var type = Permission.Type.of(asked.getPermTypeValue());
      propose(
          call,
          new PolicyChange.GrantPermission(
              call.request.getName(),
              permission(group, type, asked.getKey(), asked.getRangeEnd())));
    } catch (MalformedException e) {
      call.reply.fail(Failure.INVALID_AUTH_MANAGEMENT);
    }
  }

  private void revoke(Call<AuthRoleRevokePermissionRequest> call, int group) {
    var keys =
        permission(
            group, Permission.Type.READWRITE, call.request.getKey(), call.request.getRangeEnd());
    propose(call, new PolicyChange.RevokePermission(call.request.getRole(), keys));
  }

  private static Permission permission(
      int group, Permission.Type type, ByteString key, ByteString rangeEnd) {
    return new Permission(
        group, type, Bytes.of(key.toByteArray()), Bytes.of(rangeEnd.toByteArray()));
  }

  /// Also a failed change waits for the minimum versions, because it may repeat one that has had no
  /// answer.
  ///
  /// The check of the caller may be outdated: `default` knows the policy, and checks it again.
  private void propose(Call<?> call, PolicyChange change) {
    var command = change.command();
    if (command.request().length() > Policy.MAX_RECORD_BYTES) {
      call.reply.fail(Failure.POLICY_TOO_LARGE);
      return;
    }
    var reply = call.reply;
    var answer =
        ServedGroup.replyTo(
            reply,
            outcome -> minVersions.whenRaised(() -> served.answer(outcome, reply), reply::fail));
    var encoded =
        command.by(call.metadata.caller().authority(Node.DEFAULT_GROUP, command)).encode();
    served.group().propose(encoded, answer);
  }
}
