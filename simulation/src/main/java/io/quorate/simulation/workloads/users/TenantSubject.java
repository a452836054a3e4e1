package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.MessageLite;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGetRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleListResponse;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.workloads.users.AuthCalls.Answer;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Permission;
import io.quorate.store.cluster.users.Policy;
import io.quorate.store.cluster.users.Role;
import io.quorate.store.cluster.users.Tenant;
import io.quorate.store.cluster.users.User;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Simulates one of two neighbouring tenants. The tenant's owner adds a user, who works as an
/// [OwnerSubject] until it loses its role. Meanwhile the owner manages users and roles at random,
/// and often names those of the neighbour or of the cluster (U6).
///
/// All names that a tenant adds begin with the name of its owner. Each tenant has a user and a role
/// called `guard`, which only the neighbouring tenant tries to change. That user and that role must
/// therefore never change.
final class TenantSubject {
  private static final long MILLISECOND = 1_000_000;
  private static final long ACTIVITY = 2_000 * MILLISECOND;
  private static final long PAUSE = 50 * MILLISECOND;
  private static final String AUTH = "etcdserverpb.Auth/";

  private final String owner;
  private final String neighbour;
  private final SimulatedCluster cluster;
  private final AuthCalls calls;
  private final Draw draw;
  private final Rpc.Metadata asOwner;
  private long until;

  TenantSubject(
      String owner, String neighbour, SimulatedCluster cluster, AuthCalls calls, Draw draw) {
    this.owner = owner;
    this.neighbour = neighbour;
    this.cluster = cluster;
    this.calls = calls;
    this.draw = draw;
    asOwner = withCertificate(owner);
  }

  private static Rpc.Metadata withCertificate(String user) {
    return Rpc.Metadata.NONE.with(new Credentials(null, user, ""));
  }

  private static String homeOf(String owner) {
    return OwnerSubject.homeOf(owner, 1);
  }

  /// The full name of a user or role.
  private static String nameIn(String owner, String name) {
    return owner + "-" + name + "@" + homeOf(owner);
  }

  /// Sets up the tenant, and starts its calls. Authentication must be on.
  ///
  /// @param end the time at which the tenant is given up if it is not set up yet
  void begin(long end) {
    until = Math.max(end, cluster.world.timeline().now()) + ACTIVITY;
    var create =
        CreateGroupRequest.newBuilder()
            .setName(homeOf(owner))
            .setProtocol(draw.pick(Protocols.names()));
    create.getSettingsBuilder().setOwner(owner);
    var root = withCertificate(User.ROOT);
    var guard = nameIn(owner, "guard");
    var app = nameIn(owner, "app");
    setUp(
        List.of(
            new Step(root, AUTH + "UserAdd", user(owner)),
            new Step(root, "quorate.v1.Groups/Create", create),
            new Step(asOwner, AUTH + "UserAdd", user(guard)),
            new Step(asOwner, AUTH + "RoleAdd", role(guard)),
            new Step(asOwner, AUTH + "UserAdd", user(app)),
            new Step(asOwner, AUTH + "RoleAdd", role(app)),
            new Step(asOwner, AUTH + "RoleGrantPermission", permission(app))),
        () -> {
          var timeline = cluster.world.timeline();
          timeline.repeat(
              timeline.now(), timeline.now() + ACTIVITY, () -> draw.delay(PAUSE), this::administer);
          admit(app);
        });
  }

  /// One call of the tenant's setup. It does no harm if it takes effect late, or twice.
  private record Step(Rpc.Metadata caller, String method, MessageLite.Builder request) {}

  private void setUp(List<Step> left, Runnable then) {
    if (left.isEmpty()) {
      then.run();
      return;
    }
    var step = left.getFirst();
    calls.once(
        step.method,
        step.caller,
        step.request,
        answer -> {
          if (answer.code() == 0
              || Stream.of(Failure.USER_EXISTS, Failure.ROLE_EXISTS, Failure.GROUP_EXISTS)
                  .anyMatch(each -> each.text().equals(answer.error()))) {
            setUp(left.subList(1, left.size()), then);
          } else if (cluster.world.timeline().now() < until) {
            cluster.world.timeline().in(PAUSE, () -> setUp(left, then));
          }
        });
  }

  private static MessageLite.Builder user(String name) {
    return AuthUserAddRequest.newBuilder().setName(name).setPassword(name);
  }

  private static MessageLite.Builder role(String name) {
    return AuthRoleAddRequest.newBuilder().setName(name);
  }

  private static MessageLite.Builder grant(String user, String role) {
    return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role);
  }

  private static MessageLite.Builder revocation(String user, String role) {
    return AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role);
  }

  private static MessageLite.Builder permission(String role) {
    var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
    grant
        .getPermBuilder()
        .setPermTypeValue(Permission.Type.READWRITE.number())
        .setKey(OwnerSubject.FROM)
        .setRangeEnd(OwnerSubject.TO);
    return grant;
  }

  /// Grants the user its role, and lets it log in and work. The grant is attempted only once,
  /// because a late attempt could undo the revocation.
  private void admit(String app) {
    ask(
        asOwner,
        "UserGrantRole",
        grant(app, app),
        _ -> calls.logIn(app, token -> work(app, token)));
  }

  private void work(String app, String token) {
    var timeline = cluster.world.timeline();
    var credentials = new Credentials(token, null, "");
    new OwnerSubject(owner, credentials, otherGroups(), cluster, calls, draw.split())
        .begin(timeline.now() + ACTIVITY);
    timeline.in(
        draw.below(ACTIVITY / 2),
        () ->
            ask(
                asOwner,
                "UserRevokeRole",
                revocation(app, app),
                _ -> {
                  cluster.world.coverage().record("right lost in a tenant");
                  var secret = PutRequest.newBuilder().setKey(OwnerSubject.SECRET);
                  calls.once("etcdserverpb.KV/Put", asOwner, secret, _ -> {});
                }));
  }

  private List<String> otherGroups() {
    return List.of(homeOf(neighbour), SimulatedCluster.GROUPS.getLast());
  }

  /// Makes one attempt of a call of etcd's `Auth` service, and passes the answer to `then` only if
  /// the call succeeds.
  private void ask(
      Rpc.Metadata caller, String method, MessageLite.Builder request, Consumer<Answer> then) {
    calls.once(
        AUTH + method,
        caller,
        request,
        answer -> {
          if (answer.code() == 0) {
            cluster.world.coverage().record("call of a tenant's administrator");
            then.accept(answer);
          }
        });
  }

  private void administer() {
    var own = owner + "-ops";
    var foreign = draw.pick(List.of(nameIn(neighbour, "guard"), neighbour, "user1"));
    var user = draw.chance(0.5) ? own : foreign;
    var role = draw.pick(List.of(own, Role.ROOT, foreign));
    // Some calls come from the tenant's second administrator, `ops`, who exists only at times.
    var caller = draw.chance(0.8) ? asOwner : withCertificate(nameIn(owner, "ops"));
    Consumer<Answer> change = _ -> verify();
    switch (draw.below(12)) {
      case 0 -> ask(caller, "UserAdd", user(own), change);
      case 1 -> ask(caller, "RoleAdd", role(own), change);
      case 2 -> ask(caller, "UserDelete", AuthUserDeleteRequest.newBuilder().setName(user), change);
      case 3 -> ask(caller, "RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole(role), change);
      case 4 -> ask(caller, "UserGrantRole", grant(user, role), change);
      case 5 -> ask(caller, "UserRevokeRole", revocation(user, role), change);
      case 6 ->
          ask(
              caller,
              "UserChangePassword",
              AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword("new"),
              change);
      case 7 ->
          ask(
              draw.chance(0.5) ? caller : caller.in(draw.pick(otherGroups())),
              "RoleGrantPermission",
              permission(role),
              change);
      case 8 ->
          ask(caller, "UserGet", AuthUserGetRequest.newBuilder().setName(user), _ -> see(user));
      case 9 ->
          ask(caller, "RoleGet", AuthRoleGetRequest.newBuilder().setRole(role), _ -> see(role));
      case 10 ->
          ask(
              caller,
              "UserList",
              AuthUserListRequest.newBuilder(),
              list -> list.as(AuthUserListResponse.parser()).getUsersList().forEach(this::see));
      default ->
          ask(
              caller,
              "RoleList",
              AuthRoleListRequest.newBuilder(),
              list -> list.as(AuthRoleListResponse.parser()).getRolesList().forEach(this::see));
    }
  }

  private void see(String name) {
    check(name.startsWith(owner), "U6", "%s sees the user or role %s", owner, name);
  }

  /// Checks in the policy of each running node that the tenant's users and roles have not been
  /// changed from outside.
  void verify() {
    for (var store : cluster.stores(GroupEntry.DEFAULT)) {
      store.groups().numberOf(homeOf(owner)).ifPresent(home -> verify(store.policy(), home));
    }
  }

  private void verify(Policy policy, int home) {
    var guard = nameIn(owner, "guard");
    for (var user : policy.users().values()) {
      boolean isOwn = user.name().startsWith(owner);
      boolean isUntouched = user.passwordVersion() == user.id() && user.roles().isEmpty();
      check(
          isOwn == (user.home() == home)
              && user.roles().stream()
                  .allMatch(role -> isOwn == Tenant.groupOf(role).equals(homeOf(owner)))
              && (isUntouched || !List.of(owner, guard).contains(user.name())),
          "U6",
          "%s is changed across the border of %s",
          user,
          owner);
    }
    for (var role : policy.roles().values()) {
      boolean isOwn = role.name().startsWith(owner);
      check(
          isOwn == (role.home() == home)
              && role.permissions().stream().allMatch(each -> isOwn == (each.group() == home))
              && (role.permissions().isEmpty() || !role.name().equals(guard)),
          "U6",
          "%s is changed across the border of %s",
          role,
          owner);
    }
    // If the user `app` exists, the user and the role `guard` must exist too, because `app` is
    // added after them. No client deletes `app`.
    check(
        policy.user(owner) != null
            && (policy.user(nameIn(owner, "app")) == null
                || (policy.user(guard) != null && policy.roles().containsKey(guard))),
        "U6",
        "a user or role of %s is deleted from outside",
        owner);
  }
}
