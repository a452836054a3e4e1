package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import io.quorate.api.quorate.CreateGroupRequest;
import io.quorate.api.quorate.GroupsGrpc;
import io.quorate.cli.output.Json;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.following.Following.Phase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `quorate move follow`.
@Command(
    name = "follow",
    description = {
      "Copies a running etcd 3.4 to 3.7, and keeps the copy up to date until the cut-over. It"
          + " changes nothing in etcd.",
      "The copy has the same revisions, versions and leases. It goes into the group default of a"
          + " new cluster, together with the users and roles. With --group, it goes into a new"
          + " group, which is created if necessary.",
      "The group serves no clients before the cut-over. While a side is down, the command keeps"
          + " trying. After a kill, it continues where it was."
    },
    exitCodeList = {"0:Quorate serves, or stopped by a signal", "1:failed", "2:wrong usage"})
final class MoveFollowCommand extends MoveStep {
  @Mixin SpoolOption spool = new SpoolOption();

  @Override
  int run(Target target, Notes notes) {
    var directory = spool.checked();
    boolean exists = load(target);
    if (target.state().phase() != Phase.OPEN) {
      var stopping = ShutdownHook.installForStart();
      try (var etcd = connectToEtcd(target)) {
        if (target.state().phase() == Phase.NONE) {
          prepare(etcd, target, exists);
        }
        new Follow(etcd, target, directory, notes).run();
      } finally {
        stopping.remove();
      }
    }
    output.result(
        Json.object("group", target.group(), "phase", Phase.OPEN.label()),
        Serving.describe(target));
    return 0;
  }

  /// @return whether the group exists
  private static boolean load(Target target) {
    try {
      var _ = target.load();
      return true;
    } catch (MoveException e) {
      if (e.is(Failure.GROUP_NOT_FOUND)) {
        return false;
      }
      throw e;
    }
  }

  /// Tries all options before the group is taken for good.
  private static void prepare(Etcd etcd, Target target, boolean exists) {
    var _ = etcd.cluster();
    etcd.requireOneCluster();
    var _ = new Users(etcd.members()).names();
    if (etcd.isQuorate()) {
      throw new UsageException("--from names a node of Quorate, not a member of etcd");
    }
    var own = new Users(target.members());
    if (target.isDefault() && !(own.names().isEmpty() && own.roles().isEmpty())) {
      throw new MoveException(
          "this cluster has users or roles, which those of etcd would replace: name a new group"
              + " with --group");
    } else if (!exists) {
      var _ =
          target
              .members()
              .call(
                  GroupsGrpc.getCreateMethod(),
                  CreateGroupRequest.newBuilder().setName(target.group()).build());
    }
  }
}
