package io.quorate.services.auth;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthEnableResponse;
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
import io.quorate.api.quorate.EtcdMoveGrpc;
import io.quorate.api.quorate.TenantRequest;
import io.quorate.api.quorate.TenantResponse;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.node.Node;
import io.quorate.services.groups.NumberedChange;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.ApiMethod;
import io.quorate.services.rpc.Demand;
import io.quorate.services.rpc.Effect;
import io.quorate.services.rpc.KeyUses;
import io.quorate.services.rpc.MethodTable;
import io.quorate.services.rpc.Right;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.Scope;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.PolicyChange;
import io.quorate.store.cluster.users.Tenant;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.cluster.users.User;
import io.quorate.store.etcd.request.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Serves etcd's `Auth` API, except logins: it reads and changes users and roles (etcd-A1, A11,
/// A15, A19). Permissions belong to the group that is named in the call's metadata.
///
/// A tenant's administrator manages that tenant's users and roles, under the short names that
/// [PolicyView] gives them.
final class AuthService {
  static final MethodTable<AuthService> METHODS =
      MethodTable.of(
          ApiMethod.of(
                  AuthGrpc.getAuthEnableMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/enable")
              .unary(once(atOnce(AuthService::enable))),
          ApiMethod.of(
                  AuthGrpc.getAuthDisableMethod(), Scope.CLUSTER, Effect.CONTROLS_DATA, Right.ROOT)
              .at("auth/disable")
              .unary(change((_, _) -> new PolicyChange.Disable())),
          ApiMethod.of(
                  AuthGrpc.getAuthStatusMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.OPEN)
              .at("auth/status")
              .unary(afterBarrier(AuthService::status)),
          ApiMethod.of(
                  AuthGrpc.getUserAddMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/user/add")
              .auditTarget((it, _) -> it.getName())
              .unary(once(atOnce(AuthService::addUser))),
          ApiMethod.of(
                  AuthGrpc.getUserGetMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  call -> toGetUser(call.request().getName()))
              .at("auth/user/get")
              .auditTarget((it, _) -> it.getName())
              .unary(afterBarrier(AuthService::user)),
          ApiMethod.of(
                  AuthGrpc.getUserListMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.ADMINISTRATOR_READS)
              .at("auth/user/list")
              .unary(afterBarrier(AuthService::users)),
          ApiMethod.of(
                  AuthGrpc.getUserDeleteMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/user/delete")
              .auditTarget((it, _) -> it.getName())
              .unary(
                  change((it, view) -> new PolicyChange.DeleteUser(view.userName(it.getName())))),
          ApiMethod.of(
                  AuthGrpc.getUserChangePasswordMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/user/changepw")
              .auditTarget((it, _) -> it.getName())
              .unary(once(afterBarrier(AuthService::changePassword))),
          ApiMethod.of(
                  AuthGrpc.getUserGrantRoleMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/user/grant")
              .auditTarget((it, _) -> it.getUser() + " " + it.getRole())
              .unary(
                  change((it, view) ->
                      new PolicyChange.GrantRole(
                          view.userName(it.getUser()), view.roleName(it.getRole())))),
          ApiMethod.of(
                  AuthGrpc.getUserRevokeRoleMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/user/revoke")
              .auditTarget((it, _) -> it.getName() + " " + it.getRole())
              .unary(
                  change((it, view) ->
                      new PolicyChange.RevokeRole(
                          view.userName(it.getName()), view.roleName(it.getRole())))),
          ApiMethod.of(
                  AuthGrpc.getRoleAddMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/role/add")
              .auditTarget((it, _) -> it.getName())
              .unary(change((it, view) -> new PolicyChange.AddRole(view.roleName(it.getName())))),
          ApiMethod.of(
                  AuthGrpc.getRoleGetMethod(),
                  Scope.ABOUT_GROUP,
                  Effect.INSPECTS_CLUSTER,
                  call -> toGetRole(call.keys(), call.request().getRole()))
              .at("auth/role/get")
              .auditTarget((it, _) -> it.getRole())
              .unary(
                  afterBarrier((service, call) ->
                      service.inGroup(call, call.request.getRole(), service::role))),
          ApiMethod.of(
                  AuthGrpc.getRoleListMethod(),
                  Scope.CLUSTER,
                  Effect.INSPECTS_CLUSTER,
                  Right.ADMINISTRATOR_READS)
              .at("auth/role/list")
              .unary(afterBarrier(AuthService::roles)),
          ApiMethod.of(
                  AuthGrpc.getRoleDeleteMethod(),
                  Scope.CLUSTER,
                  Effect.CONTROLS_DATA,
                  Right.ADMINISTRATOR)
              .at("auth/role/delete")
              .auditTarget((it, _) -> it.getRole())
              .unary(
                  change((it, view) -> new PolicyChange.DeleteRole(view.roleName(it.getRole())))),
          ApiMethod.of(
                  AuthGrpc.getRoleGrantPermissionMethod(),
                  Scope.ABOUT_GROUP,
                  Effect.CONTROLS_DATA,
                  Right.OWNER)
              .at("auth/role/grant")
              .auditTarget((it, _) -> it.getName())
              .unary(
                  once(
                      afterBarrier((service, call) ->
                          service.inGroup(call, call.request.getName(), service::grant)))),
          ApiMethod.of(
                  AuthGrpc.getRoleRevokePermissionMethod(),
                  Scope.ABOUT_GROUP,
                  Effect.CONTROLS_DATA,
                  Right.OWNER)
              .at("auth/role/revoke")
              .auditTarget((it, _) -> it.getRole())
              .unary(
                  once(
                      afterBarrier((service, call) ->
                          service.inGroup(call, call.request.getRole(), service::revoke)))),
          ApiMethod.of(
                  EtcdMoveGrpc.getTenantMethod(),
                  Scope.ABOUT_GROUP,
                  Effect.CONTROLS_DATA,
                  Right.OWNER_READS)
              .unary(afterBarrier((service, call) -> service.inGroup(call, "", service::tenant))));

  /// The maximum length of a password, because bcrypt ignores further bytes.
  private static final int MAX_PASSWORD_BYTES = 72;

  private static final ByteString ALL_KEYS_END = ByteString.copyFrom(new byte[1]);

  /// One call of the `Auth` API, with its decoded request.
  private record Call<T>(Rpc.Metadata metadata, T request, Rpc.Reply reply, PolicyView view) {}

  private final ServedGroup served;
  private final MinPolicyVersions minVersions;
  private final AuthPorts.Passwords passwords;
  private final PasswordQueue queue;

  /// Creates the service on top of `served`, which is the group `default`.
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

  static Demand toGetUser(String name) {
    return Demand.ofUser(user -> user.isAdministrator() || user.name().equals(fullName(name, user)))
        .checked();
  }

  private static String fullName(String name, User caller) {
    return caller.isTenantUser() ? Tenant.fullName(name, Tenant.groupOf(caller.name())) : name;
  }

  private static Demand toGetRole(KeyUses keys, String role) {
    return new Demand(
        user -> user.isAdministrator() || user.roles().contains(fullName(role, user)),
        List.of(keys.use()),
        Demand.Answer.CHECKED,
        null);
  }

  private static <T> ApiMethod.Handler<AuthService, T> atOnce(
      BiConsumer<AuthService, Call<T>> then) {
    return (service, metadata, request, reply) -> service.begin(metadata, request, reply, then);
  }

  /// A handler that first waits for a read barrier, for a method that needs the newest users, roles
  /// and groups.
  private static <T> ApiMethod.Handler<AuthService, T> afterBarrier(
      BiConsumer<AuthService, Call<T>> then) {
    return (service, metadata, request, reply) ->
        service.served.afterBarrier(reply, () -> service.begin(metadata, request, reply, then));
  }

  /// A handler that gives a repeated change its earlier outcome, and passes any other to `first`.
  private static <T> ApiMethod.Handler<AuthService, T> once(
      ApiMethod.Handler<AuthService, T> first) {
    return (service, metadata, request, reply) ->
        NumberedChange.of(metadata)
            .begin(
                service.served,
                ServedGroup.replyTo(
                    reply, earlier -> service.answer(metadata.caller().home(), earlier, reply)),
                () -> first.handle(service, metadata, request, reply));
  }

  /// Answers a change when the groups that it concerns have raised their minimum policy versions.
  ///
  /// @param home the tenant's group, or [User#NO_HOME] for all groups
  private void answer(int home, Outcome outcome, Rpc.Reply reply) {
    minVersions.whenRaised(home, () -> served.answer(outcome, reply), reply::fail);
  }

  private <T> void begin(
      Rpc.Metadata metadata, T request, Rpc.Reply reply, BiConsumer<AuthService, Call<T>> then) {
    int home = metadata.caller().home();
    var group = home == User.NO_HOME ? "" : served.store().groups().nameOf(home);
    if (group == null) {
      // The caller's home group (the group of its tenant) has ceased to exist since the caller's
      // rights were checked.
      reply.fail(Failure.POLICY_CHANGED);
    } else {
      then.accept(
          this,
          new Call<>(metadata, request, reply, new PolicyView(minVersions.policy(), home, group)));
    }
  }

  private static <T> ApiMethod.Handler<AuthService, T> change(
      BiFunction<T, PolicyView, PolicyChange> change) {
    return once(
        atOnce((service, call) -> service.propose(call, change.apply(call.request, call.view))));
  }

  private ResponseHeader header() {
    return served.header(served.store().revision());
  }

  /// Looks up the number of the group that the call names, and passes it to `then`. For a tenant's
  /// role, `default` stands for the tenant's own group.
  private <T> void inGroup(Call<T> call, String roleName, ObjIntConsumer<Call<T>> then) {
    var name = call.metadata.groupName();
    var role = call.view.role(roleName);
    int home = role == null ? call.view.home() : role.home();
    var number =
        GroupDirectory.meansHome(name, home)
            ? OptionalInt.of(home)
            : served.store().groups().numberOf(name);
    if (number.isPresent()) {
      then.accept(call, number.getAsInt());
    } else {
      call.reply.fail(RpcError.unknownGroup(name));
    }
  }

  // The methods below read users, roles and the status of authentication.

  private void status(Call<AuthStatusRequest> call) {
    var policy = minVersions.policy();
    call.reply.complete(
        AuthStatusResponse.newBuilder()
            .setHeader(header())
            .setEnabled(policy.isEnabled())
            .setAuthRevision(policy.revision()));
  }

  private void user(Call<AuthUserGetRequest> call) {
    var user = call.view.userFor(call.metadata.caller().permit().user(), call.request.getName());
    if (user == null) {
      call.reply.fail(Failure.USER_NOT_FOUND);
    } else {
      call.reply.complete(
          AuthUserGetResponse.newBuilder()
              .setHeader(header())
              .addAllRoles(call.view.shownRoles(user.roles())));
    }
  }

  private void users(Call<AuthUserListRequest> call) {
    call.reply.complete(
        AuthUserListResponse.newBuilder().setHeader(header()).addAllUsers(call.view.users()));
  }

  private void roles(Call<AuthRoleListRequest> call) {
    call.reply.complete(
        AuthRoleListResponse.newBuilder().setHeader(header()).addAllRoles(call.view.roles()));
  }

  private void role(Call<AuthRoleGetRequest> call, int group) {
    var role = call.view.role(call.request.getRole());
    if (role == null) {
      call.reply.fail(Failure.ROLE_NOT_FOUND);
      return;
    }
    var response = AuthRoleGetResponse.newBuilder().setHeader(header());
    if (role.isRoot() && (role.home() == User.NO_HOME || role.home() == group)) {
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

  private void tenant(Call<TenantRequest> call, int home) {

    var policy = minVersions.policy();
    var tenant = policy.tenant(home);
    var caller = call.metadata.caller().permit().user();
    boolean hidesOwner = caller != null && caller.isTenantUser();
    var all =
        TenantUsers.of(
            requireNonNull(served.store().groups().nameOf(home)),
            home,
            tenant.users().stream()
                .map(name -> requireNonNull(policy.user(name)))
                .map(user -> hidesOwner && user.isOwner() ? user.withPassword(null, 0) : user)
                .toList(),
            tenant.roles().stream().map(name -> requireNonNull(policy.roles().get(name))).toList());
    call.reply.complete(
        TenantResponse.newBuilder()
            .setHeader(header())
            .setUsers(ByteString.copyFrom(TenantUsers.CODEC.encode(all).asByteBuffer())));
  }

  // The methods below change users, roles and the status of authentication.

  /// Turns authentication on. A tenant's call succeeds without a change, because authentication is
  /// always on for a tenant.
  private void enable(Call<AuthEnableRequest> call) {
    if (call.view.isOfTenant()) {
      call.reply.complete(AuthEnableResponse.newBuilder().setHeader(header()));
    } else {
      propose(call, new PolicyChange.Enable());
    }
  }

  private void addUser(Call<AuthUserAddRequest> call) {
    var name = call.view.userName(call.request.getName());
    if (call.request.getOptions().getNoPassword()) {
      Logins.whenUserMayStart(
          served, name, start -> propose(call, new PolicyChange.AddUser(name, null, start)));
    } else {
      Logins.whenUserMayStart(
          served,
          name,
          start ->
              hash(
                  call,
                  call.request.getPassword(),
                  hash -> new PolicyChange.AddUser(name, hash, start)));
    }
  }

  /// Changes a user's password. Instead of a password, the request may carry its hash in base64
  /// (etcd-A15).
  private void changePassword(Call<AuthUserChangePasswordRequest> call) {
    var name = call.view.userName(call.request.getName());
    var user = call.view.user(name);
    if (user != null && user.password() == null) {
      // The call is refused, because this user has no password and the policy would ignore a new
      // one.
      call.reply.fail(Failure.NO_PASSWORD_TO_CHANGE);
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
    } else if ((call.view.isOfTenant() || (user != null && user.hasHome()))
        && passwords.isTooCostly(hash)) {
      call.reply.fail(Failure.PASSWORD_TOO_COSTLY);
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
              call.view.roleName(call.request.getName()),
              permission(group, type, asked.getKey(), asked.getRangeEnd())));
    } catch (MalformedException e) {
      call.reply.fail(Failure.INVALID_AUTH_MANAGEMENT);
    }
  }

  private void revoke(Call<AuthRoleRevokePermissionRequest> call, int group) {
    var keys =
        permission(
            group, Permission.Type.READWRITE, call.request.getKey(), call.request.getRangeEnd());
    propose(
        call, new PolicyChange.RevokePermission(call.view.roleName(call.request.getRole()), keys));
  }

  private static Permission permission(
      int group, Permission.Type type, ByteString key, ByteString rangeEnd) {
    return new Permission(
        group, type, Bytes.of(key.toByteArray()), Bytes.of(rangeEnd.toByteArray()));
  }

  /// Proposes a change of the policy, and answers when the groups have raised their minimum policy
  /// versions. A failed change waits for that too, because it may be the retry of a change that was
  /// applied but not answered.
  ///
  /// This node may have checked the caller against an outdated policy, so the group `default`
  /// checks the caller again when it applies the change.
  private void propose(Call<?> call, PolicyChange change) {
    var command = NumberedChange.of(call.metadata).number(change.command());
    if (command.request().length() > Policy.MAX_RECORD_BYTES) {
      call.reply.fail(Failure.POLICY_TOO_LARGE);
      return;
    }
    var policy = minVersions.policy();
    int home = policy.homeOf(change, served.store().groups());

    long before = policy.versionOf(User.NO_HOME);
    var reply = call.reply;
    var answer =
        ServedGroup.replyTo(
            reply,
            outcome -> {
              // `home` is the group of the tenant that the user or role belonged to when it was
              // looked up. The user or role may have passed from the tenant to the cluster since
              // then. The change then concerns all groups, so waiting for the tenant's group alone
              // is not enough.
              boolean staysInHome =
                  outcome instanceof Outcome.Done
                      && minVersions.policy().versionOf(User.NO_HOME) == before;
              int awaited = staysInHome && !call.view.isOfTenant() ? home : call.view.home();
              answer(awaited, outcome, reply);
            });
    var encoded =
        command.by(call.metadata.caller().authority(Node.DEFAULT_GROUP, command)).encode();
    served.group().propose(encoded, NumberedChange.unwrapping(answer));
  }
}
