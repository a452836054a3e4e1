package io.quorate.node.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.AuthDisableRequest;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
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
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGetResponse;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.ResponseHeader;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.base.MalformedException;
import io.quorate.node.Node;
import io.quorate.node.etcd.ServedGroup;
import io.quorate.node.groups.GroupRouting;
import io.quorate.node.rpc.Rpc;
import io.quorate.store.auth.Permission;
import io.quorate.store.auth.Policy;
import io.quorate.store.auth.PolicyChange;
import io.quorate.store.auth.Role;
import io.quorate.store.command.GroupEntry;
import io.quorate.store.request.Code;
import io.quorate.store.request.Failure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// etcd's `Auth`, except logins: reads and changes users and roles (etcd-A1, A11, A15, A19).
/// Permissions belong to the group that the call's metadata name.
final class AuthService {
  /// bcrypt ignores further bytes.
  private static final int MAX_PASSWORD_BYTES = 72;

  private static final ByteString ALL_KEYS_END = ByteString.copyFrom(new byte[1]);

  /// One call, with its decoded request.
  private record Call<T>(Rpc.Metadata metadata, T request, Rpc.Reply reply) {}

  private final ServedGroup served;
  private final Floors floors;
  private final AuthPorts.Passwords passwords;
  private final PasswordQueue queue;

  /// @param served that of the group `default`
  AuthService(
      ServedGroup served, Floors floors, AuthPorts.Passwords passwords, PasswordQueue queue) {
    this.served = served;
    this.floors = floors;
    this.passwords = passwords;
    this.queue = queue;
  }

  void addTo(Map<String, Rpc> rpcs) {
    var methods = new Methods(rpcs);
    methods.change("AuthEnable", AuthEnableRequest::parseFrom, _ -> new PolicyChange.Enable());
    methods.change("AuthDisable", AuthDisableRequest::parseFrom, _ -> new PolicyChange.Disable());
    methods.afterBarrier("AuthStatus", AuthStatusRequest::parseFrom, this::status);
    methods.add("UserAdd", AuthUserAddRequest::parseFrom, this::addUser);
    methods.afterBarrier("UserGet", AuthUserGetRequest::parseFrom, this::user);
    methods.afterBarrier("UserList", AuthUserListRequest::parseFrom, this::users);
    methods.change(
        "UserDelete",
        AuthUserDeleteRequest::parseFrom,
        it -> new PolicyChange.DeleteUser(it.getName()));
    methods.add(
        "UserChangePassword", AuthUserChangePasswordRequest::parseFrom, this::changePassword);
    methods.change(
        "UserGrantRole",
        AuthUserGrantRoleRequest::parseFrom,
        it -> new PolicyChange.GrantRole(it.getUser(), it.getRole()));
    methods.change(
        "UserRevokeRole",
        AuthUserRevokeRoleRequest::parseFrom,
        it -> new PolicyChange.RevokeRole(it.getName(), it.getRole()));
    methods.change(
        "RoleAdd", AuthRoleAddRequest::parseFrom, it -> new PolicyChange.AddRole(it.getName()));
    methods.afterBarrier(
        "RoleGet",
        AuthRoleGetRequest::parseFrom,
        call -> inGroup(call, group -> role(call, group)));
    methods.afterBarrier("RoleList", AuthRoleListRequest::parseFrom, this::roles);
    methods.change(
        "RoleDelete",
        AuthRoleDeleteRequest::parseFrom,
        it -> new PolicyChange.DeleteRole(it.getRole()));
    methods.afterBarrier(
        "RoleGrantPermission",
        AuthRoleGrantPermissionRequest::parseFrom,
        call -> inGroup(call, group -> grant(call, group)));
    methods.afterBarrier(
        "RoleRevokePermission",
        AuthRoleRevokePermissionRequest::parseFrom,
        call -> inGroup(call, group -> revoke(call, group)));
  }

  /// Decodes a request.
  private interface Decoder<T> {
    T parse(ByteBuffer request) throws InvalidProtocolBufferException;
  }

  private final class Methods {
    private final Map<String, Rpc> rpcs;

    Methods(Map<String, Rpc> rpcs) {
      this.rpcs = rpcs;
    }

    <T> void add(String name, Decoder<T> decoder, Consumer<Call<T>> handler) {
      rpcs.put(
          "etcdserverpb.Auth/" + name,
          (metadata, bytes, reply) -> {
            var request =
                served.admit(metadata, bytes, each -> decoder.parse(each.asByteBuffer()), reply);
            if (request != null) {
              handler.accept(new Call<>(metadata, request, reply));
            }
          });
    }

    /// Adds a method that needs the newest users, roles and groups.
    <T> void afterBarrier(String name, Decoder<T> decoder, Consumer<Call<T>> handler) {
      add(name, decoder, call -> served.afterBarrier(call.reply, () -> handler.accept(call)));
    }

    <T> void change(String name, Decoder<T> decoder, Function<T, PolicyChange> change) {
      add(name, decoder, call -> propose(call, change.apply(call.request)));
    }
  }

  private ResponseHeader header() {
    return served.header(served.store().revision());
  }

  private void inGroup(Call<?> call, IntConsumer then) {
    var name = call.metadata.groupName();
    var entry = served.store().groups().named(name);
    if (entry != null || name.equals(GroupEntry.DEFAULT)) {
      then.accept(entry == null ? Node.DEFAULT_GROUP : entry.number());
    } else {
      GroupRouting.unknown(name).sendTo(call.reply);
    }
  }

  // Reads

  private void status(Call<AuthStatusRequest> call) {
    var policy = floors.policy();
    call.reply.complete(
        AuthStatusResponse.newBuilder()
            .setHeader(header())
            .setEnabled(policy.isEnabled())
            .setAuthRevision(policy.revision()));
  }

  private void user(Call<AuthUserGetRequest> call) {
    var user = floors.policy().user(call.request.getName());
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
            .addAllUsers(floors.policy().users().keySet()));
  }

  private void roles(Call<AuthRoleListRequest> call) {
    call.reply.complete(
        AuthRoleListResponse.newBuilder()
            .setHeader(header())
            .addAllRoles(floors.policy().roles().keySet()));
  }

  private void role(Call<AuthRoleGetRequest> call, int group) {
    var role = floors.policy().roles().get(call.request.getRole());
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
    if (!call.request.getPassword().isEmpty()) {
      hash(call, call.request.getPassword(), hash -> new PolicyChange.ChangePassword(name, hash));
      return;
    }
    var hash = decoded(call.request.getHashedPassword());
    if (hash == null) {
      call.reply.fail(
          Code.INVALID_ARGUMENT.number(),
          "quorate: hashedPassword must be a bcrypt hash in base64");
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

  /// Also a failed change waits for the floors, because it may repeat one that has had no answer.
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
            outcome ->
                floors.whenRaised(() -> served.answer(outcome, reply), why -> why.sendTo(reply)));
    var encoded =
        command.by(call.metadata.caller().authority(Node.DEFAULT_GROUP, command)).encode();
    served.whenSupported(
        FeatureLevel.USERS,
        Failure.NO_USERS_YET,
        answer,
        () -> served.group().propose(encoded, answer));
  }
}
