package io.quorate.simulation.workloads.users;

import static io.quorate.simulation.checks.ViolationException.check;

import com.google.protobuf.MessageLite;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.quorate.ConfigureGroupRequest;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.DeleteGroupRequest;
import io.quorate.node.Node;
import io.quorate.node.settings.Protocols;
import io.quorate.services.rpc.Credentials;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.Map;

/// A workload in which root makes each user the owner of a group, takes that group away, and gives
/// the user another one. Each user is an [OwnerSubject].
final class Owners {
  private static final long ACTIVITY = 2_000_000_000L;
  private static final String GROUPS = "quorate.v1.Groups/";

  /// The maximum number of users. It is small because the replicas of each user's groups take time
  /// to simulate.
  private static final int MAX_USERS = 4;

  private final SimulatedCluster cluster;
  private final AuthCalls calls;
  private final Draw draw;
  private int users;
  private boolean isBusy;

  Owners(SimulatedCluster cluster, AuthCalls calls, Draw draw) {
    this.cluster = cluster;
    this.calls = calls;
    this.draw = draw;
  }

  /// Whether root is still setting up or evicting a user, and so waits for the answer to a call.
  boolean isBusy() {
    return isBusy;
  }

  /// Creates users one at a time, until the time `until`. Each user becomes the owner of a group,
  /// which is later taken away again. Authentication must be on.
  void begin(long until) {
    isBusy = users < MAX_USERS && (users == 0 || cluster.world.timeline().now() < until);
    if (isBusy) {
      cluster.checker.allowDeletions(Node.DEFAULT_GROUP + cluster.groups().size());
      var name = "owner" + ++users;
      var add = AuthUserAddRequest.newBuilder().setName(name).setPassword(name);
      calls.asRoot(
          "etcdserverpb.Auth/UserAdd",
          GroupEntry.DEFAULT,
          add,
          _ -> identify(name, () -> begin(until)));
    }
  }

  /// Chooses the user's credentials: a certificate or a token. The token is issued before the user
  /// owns a group, so a lagging node may know the user, but not the user's group.
  private void identify(String name, Runnable next) {
    if (draw.chance(0.5)) {
      settle(name, new Credentials(null, name, ""), next);
    } else {
      calls.logIn(name, token -> settle(name, new Credentials(token, null, ""), next));
    }
  }

  private void settle(String name, Credentials credentials, Runnable next) {
    var timeline = cluster.world.timeline();
    create(
        name,
        1,
        next,
        () -> {
          new OwnerSubject(name, credentials, SimulatedCluster.GROUPS, cluster, calls, draw.split())
              .begin(timeline.now() + ACTIVITY);
          timeline.in(draw.below(ACTIVITY / 2), () -> evict(name, next));
        });
  }

  /// Creates a group that the user owns. The creation may be refused while nodes are down, and the
  /// user is then abandoned.
  private void create(String name, int number, Runnable next, Runnable then) {
    var request =
        CreateGroupRequest.newBuilder()
            .setName(OwnerSubject.homeOf(name, number))
            .setProtocol(draw.pick(Protocols.names()));
    request.getSettingsBuilder().setOwner(name).setQuotaBytes(1 << 30).setRetentionMillis(1_000);
    asRoot("Create", request, next, then);
  }

  private void evict(String name, Runnable next) {
    var home = OwnerSubject.homeOf(name, 1);
    Runnable moveIn = () -> create(name, 2, next, next);
    if (draw.chance(0.5)) {
      asRoot("Delete", DeleteGroupRequest.newBuilder().setName(home), next, moveIn);
      return;
    }
    var request = ConfigureGroupRequest.newBuilder().setName(home);
    request.getSettingsBuilder().setOwner("");
    asRoot(
        "Configure",
        request,
        next,
        () -> {
          calls.asRoot(
              "etcdserverpb.KV/Put",
              home,
              PutRequest.newBuilder().setKey(OwnerSubject.SECRET),
              _ -> {});
          moveIn.run();
        });
  }

  /// Calls as root, with only one attempt, because an attempt that took effect late could undo the
  /// next step.
  private void asRoot(String method, MessageLite.Builder request, Runnable failed, Runnable done) {
    calls.onceAsRoot(
        GROUPS + method, request, answer -> (answer.code() == 0 ? done : failed).run());
  }

  /// Checks that no write of an owner has reached another group.
  ///
  /// @param content all keys at the end, by group
  void verify(Map<String, RangeResponse> content) {
    content.forEach((group, keys) ->
        check(
            keys.getKvsList().stream().noneMatch(kv -> kv.getKey().equals(OwnerSubject.KEY)),
            "U5",
            "an owner has written in the group %s",
            group));
  }
}
