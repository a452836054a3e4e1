package io.quorate.simulation;

import static io.quorate.simulation.watch.ViolationException.check;

import com.google.protobuf.MessageLite;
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
import io.quorate.node.rpc.Rpc;
import io.quorate.store.auth.Permission;
import io.quorate.store.command.GroupEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A run in which root turns authentication on, and then gives users rights in three groups and
/// takes them away, under the faults of its seed. Each user is an [AuthSubject].
public final class AuthSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// How long a user keeps calling.
  private static final long ACTIVITY = 2 * SECOND;

  /// After this time without faults, all changes must be answered.
  private static final long REPAIR = 20 * SECOND;

  /// Users that root handles at the same time.
  private static final int LANES = 3;

  /// @param violation null if no invariant was violated
  public record Report(
      long seed, Simulation.@Nullable Violation violation, Map<String, Integer> coverage) {}

  /// A call of etcd's `Auth`.
  ///
  /// @param forbids the groups in which the user has no right afterwards
  private record Change(
      String method, String group, MessageLite.Builder request, List<String> forbids) {
    Change(String method, MessageLite.Builder request, List<String> forbids) {
      this(method, GroupEntry.DEFAULT, request, forbids);
    }
  }

  private final long faults;
  private final Draw draw;
  private final ThreeGroups cluster;
  private final AuthCalls calls;
  private final List<AuthSubject> subjects = new ArrayList<>();
  private int users;
  private int finishedLanes;

  private AuthSimulation(long seed, Profile profile, long faults, Trace trace) {
    this.faults = faults;
    draw = new Draw(seed);
    cluster = new ThreeGroups(draw, trace);
    cluster.drawFaults(draw, profile, faults);
    calls = new AuthCalls(cluster, draw.split());
  }

  /// @param faults duration of the fault phase in nanoseconds
  public static Report run(long seed, Profile profile, long faults, Trace trace) {
    var run = new AuthSimulation(seed, profile, faults, trace);
    var violation = run.cluster.violationOf(run::runPhases);
    return new Report(seed, violation, new TreeMap<>(run.cluster.world.coverage().counts()));
  }

  private void runPhases() {
    cluster.begin();
    for (var change : List.of(addUser("root"), grantRole("root"))) {
      cluster.await(
          "etcdserverpb.Auth/" + change.method, Rpc.Metadata.NONE, change.request.build());
    }
    cluster.beginFaults(faults);
    var enable = new Change("AuthEnable", AuthEnableRequest.newBuilder(), ThreeGroups.NAMES);
    threaten(
        "anybody",
        null,
        List.of(enable),
        () -> {
          for (int i = 0; i < LANES; i++) {
            nextUser();
          }
        });
    cluster.world.run(faults);
    cluster.world.runUntil(() -> finishedLanes == LANES, SECOND, REPAIR);
    check(finishedLanes == LANES, "U4", "a change of users is not answered on a healthy cluster");
    cluster.world.run(REPAIR);
    var content = cluster.content(calls.ofRoot(GroupEntry.DEFAULT));
    subjects.forEach(subject -> subject.verify(content));
    cluster.checkEqual();
  }

  private void nextUser() {
    if (users > 0 && cluster.world.timeline().now() > ThreeGroups.CALM + faults) {
      finishedLanes++;
      return;
    }
    var name = "user" + ++users;
    var setUp =
        new ArrayList<>(
            List.of(
                addUser(name),
                new Change("RoleAdd", AuthRoleAddRequest.newBuilder().setName(name), List.of()),
                grantRole(name)));
    for (var group : ThreeGroups.NAMES) {
      var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(name);
      grant
          .getPermBuilder()
          .setPermTypeValue(Permission.Type.READWRITE.number())
          .setKey(AuthSubject.key(name, "/"))
          .setRangeEnd(AuthSubject.key(name, "0"));
      setUp.add(new Change("RoleGrantPermission", group, grant, List.of()));
    }
    setUp(name, setUp);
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

  /// A grant without an answer could take effect after the revocation, so its user is given up.
  private void setUp(String name, List<Change> left) {
    if (left.isEmpty()) {
      calls.logIn(name, token -> threaten(name, token, revocation(name), this::nextUser));
      return;
    }
    change(
        left.getFirst(),
        isCertain -> {
          if (isCertain) {
            setUp(name, left.subList(1, left.size()));
          } else {
            nextUser();
          }
        });
  }

  private void change(Change change, Consumer<Boolean> then) {
    calls.asRoot("etcdserverpb.Auth/" + change.method, change.group, change.request, then);
  }

  /// One of the ways to take all rights away.
  private List<Change> revocation(String name) {
    var all = ThreeGroups.NAMES;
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

  /// Lets a subject work for a while, and then takes its rights away.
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
