package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthRoleAddRequest;
import io.quorate.api.AuthRoleDeleteRequest;
import io.quorate.api.AuthRoleGrantPermissionRequest;
import io.quorate.api.AuthRoleRevokePermissionRequest;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserChangePasswordRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGrantRoleRequest;
import io.quorate.api.AuthUserRevokeRoleRequest;
import io.quorate.api.PutRequest;
import io.quorate.simulation.workloads.Workload;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.users.Permission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A workload in which root turns authentication on, and then gives users rights in three groups
/// and takes them away. Each user is an [AuthSubject]. Beside them, [Owners] get groups of their
/// own, and two tenants manage their users ([TenantSubject]).
public final class UserWorkload implements Workload {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// How long a user keeps calling.
  private static final long ACTIVITY = 2 * SECOND;

  /// The time without faults within which all changes of users and roles must be answered.
  private static final long REPAIR = 20 * SECOND;

  /// Time for the last writes of the users to take effect or to fail.
  private static final long LATE_WRITES = 10 * SECOND;

  /// The number of users that get their rights before the faults begin. Granting rights takes
  /// several calls in a row, which seldom fail before the faults.
  private static final int PREPARED = 12;

  /// A call of etcd's `Auth` service that changes users or roles, or turns authentication on.
  ///
  /// @param forbids the groups in which the user has no right afterwards
  private record Change(
      String method, String group, Message.Builder request, List<String> forbids) {
    Change(String method, Message.Builder request, List<String> forbids) {
      this(method, GroupEntry.DEFAULT, request, forbids);
    }
  }

  private final Draw draw;
  private final SimulatedCluster cluster;
  private final AuthCalls calls;
  private final Owners owners;
  private final List<TenantSubject> tenants;
  private final List<AuthSubject> subjects = new ArrayList<>();
  private final Queue<String> ready = new ArrayDeque<>();
  private long until;
  private int users;
  private int lanes;

  /// Creates the workload.
  ///
  /// @param lanes the number of users that root handles at the same time
  public UserWorkload(SimulatedCluster cluster, Draw draw, int lanes) {
    this.cluster = cluster;
    this.draw = draw;
    this.lanes = lanes;
    calls = new AuthCalls(cluster, draw.split());
    owners = new Owners(cluster, calls, draw.split());
    tenants =
        List.of(
            new TenantSubject("shop", "blog", cluster, calls, draw.split()),
            new TenantSubject("blog", "shop", cluster, calls, draw.split()));
  }

  @Override
  public void prepare() {
    for (var change : List.of(addUser("root"), grantRole("root"))) {
      cluster.calls.await(
          cluster.calls.call(
              cluster.serving(),
              change.group,
              "etcdserverpb.Auth/" + change.method,
              change.request,
              Empty.parser()));
    }
    prepareUser();
  }

  private void prepareUser() {
    if (until == 0 && users < PREPARED) {
      newUser(this::prepareUser);
    }
  }

  @Override
  public void begin(long end) {
    until = end;
    var enable = new Change("AuthEnable", AuthEnableRequest.newBuilder(), SimulatedCluster.GROUPS);
    threaten(
        "anybody",
        null,
        List.of(enable),
        () -> {
          owners.begin(until);
          tenants.forEach(tenant -> tenant.begin(until));
          for (int i = lanes; i > 0; i--) {
            nextUser();
          }
        });
  }

  @Override
  public void finish() {
    check(
        cluster.world.runUntil(() -> lanes == 0 && !owners.isBusy(), SECOND, REPAIR),
        "U4",
        "a change of users is not answered on a healthy cluster");
    cluster.world.run(LATE_WRITES);
    var content = cluster.content(SimulatedCluster.GROUPS);
    subjects.forEach(subject -> subject.verify(content));
    owners.verify(content);
    tenants.forEach(TenantSubject::verify);
  }

  private void nextUser() {
    if (subjects.size() > 1 && cluster.world.timeline().now() > until) {
      lanes--;
    } else if (ready.isEmpty()) {
      newUser(this::nextUser);
    } else {
      var name = ready.remove();
      calls.logIn(name, token -> threaten(name, token, revocation(name), this::nextUser));
    }
  }

  private void newUser(Runnable then) {
    var name = "user" + ++users;
    var setUp =
        new ArrayList<>(
            List.of(
                addUser(name),
                new Change("RoleAdd", AuthRoleAddRequest.newBuilder().setName(name), List.of()),
                grantRole(name)));
    for (var group : SimulatedCluster.GROUPS) {
      var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(name);
      grant
          .getPermBuilder()
          .setPermTypeValue(Permission.Type.READWRITE.number())
          .setKey(AuthSubject.key(name, "/"))
          .setRangeEnd(AuthSubject.key(name, "0"));
      setUp.add(new Change("RoleGrantPermission", group, grant, List.of()));
    }
    setUp(name, setUp, then);
  }

  private static Change addUser(String name) {
    return new Change(
        "UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(name), List.of());
  }

  private static Change grantRole(String name) {
    return new Change(
        "UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name),
        List.of());
  }

  /// Applies the changes that give a user its rights. If a grant gets no answer, the user is
  /// abandoned, because that grant could take effect after the revocation.
  private void setUp(String name, List<Change> left, Runnable then) {
    if (left.isEmpty()) {
      ready.add(name);
      then.run();
      return;
    }
    change(
        left.getFirst(),
        isCertain -> {
          if (isCertain) {
            setUp(name, left.subList(1, left.size()), then);
          } else {
            then.run();
          }
        });
  }

  private void change(Change change, Consumer<Boolean> then) {
    calls.asRoot("etcdserverpb.Auth/" + change.method, change.group, change.request, then);
  }

  /// Draws one of the ways to revoke all rights of a user, and returns its calls.
  private List<Change> revocation(String name) {
    var all = SimulatedCluster.GROUPS;
    return switch (draw.below(5)) {
      case 0 ->
          List.of(new Change("UserDelete", AuthUserDeleteRequest.newBuilder().setName(name), all));
      case 1 ->
          List.of(new Change("RoleDelete", AuthRoleDeleteRequest.newBuilder().setRole(name), all));
      case 2 ->
          List.of(
              new Change(
                  "UserRevokeRole",
                  AuthUserRevokeRoleRequest.newBuilder().setName(name).setRole(name),
                  all));
      case 3 ->
          List.of(
              new Change(
                  "UserChangePassword",
                  AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword("new"),
                  all));
      default -> {
        var revoke =
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(name)
                .setKey(AuthSubject.key(name, "/"))
                .setRangeEnd(AuthSubject.key(name, "0"));
        yield all.stream()
            .map(group -> new Change("RoleRevokePermission", group, revoke, List.of(group)))
            .toList();
      }
    };
  }

  /// Lets a user make calls for a while, and then revokes the user's rights.
  private void threaten(
      String name, @Nullable String token, List<Change> revocation, Runnable then) {
    var timeline = cluster.world.timeline();
    var subject = new AuthSubject(name, token, cluster, calls, draw.split());
    subjects.add(subject);
    subject.begin(timeline.now() + ACTIVITY);
    timeline.in(
        draw.below(ACTIVITY / 4),
        () -> {
          subject.onThreat();
          revoke(subject, revocation, then);
        });
  }

  private void revoke(AuthSubject subject, List<Change> left, Runnable then) {
    if (left.isEmpty()) {
      then.run();
      return;
    }
    change(
        left.getFirst(),
        _ -> {
          for (var group : left.getFirst().forbids) {
            subject.onForbidden(group);
            calls.asRoot(
                "etcdserverpb.KV/Put",
                group,
                PutRequest.newBuilder().setKey(subject.secret()),
                _ -> {});
          }
          revoke(subject, left.subList(1, left.size()), then);
        });
  }
}
