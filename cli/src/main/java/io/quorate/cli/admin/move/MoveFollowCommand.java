package io.quorate.cli.admin.move;

import io.quorate.api.errors.Failure;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.output.Json;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.move.calls.Serving;
import io.quorate.move.calls.Target;
import io.quorate.move.checks.Checks;
import io.quorate.move.copy.Follow;
import io.quorate.move.copy.Migration;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.store.cluster.following.Following.Phase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The command `quorate move follow`, which copies a running etcd and keeps the copy up to date
/// until the cut-over.
@Command(
    name = "follow",
    description = {
      "Copies a running etcd 3.4 to 3.7, and keeps the copy up to date until the cut-over. It"
          + " changes nothing in etcd.",
      "The copy has the same revisions, versions and leases. It goes into the group default of a"
          + " new cluster, together with the users and roles. With --group, it goes into a new"
          + " group, which is created if necessary. A tenant gets the users and roles"
          + " too, as NAME@GROUP.",
      "The group serves no clients before the cut-over. While a side is down, the command keeps"
          + " trying. After a kill, it continues where it was."
    },
    exitCodeList = {"0:Quorate serves, or stopped by a signal", "1:failed", "2:wrong usage"})
final class MoveFollowCommand extends MoveStep {
  @Mixin SpoolOption spool = new SpoolOption();
  @Mixin AcceptOption accepted = new AcceptOption();

  @Override
  int run(Target target, ProgressLog log) {
    var scratch = spool.checked(log);
    boolean exists = load(target);
    if (target.state().phase() != Phase.OPEN) {
      var stopping = ShutdownHook.installForStart();
      try (var etcd = connectToEtcd(target)) {
        var migration = new Migration(etcd, target, scratch, clock, log);
        var follow = new Follow(migration);
        if (target.state().phase() == Phase.NONE) {
          follow.prepare(exists);
          var findings = new Checks(migration, accepted.risks).beforeCopy();
          findings.warnings().forEach(warning -> log.say("warning: " + warning));
          if (!findings.problems().isEmpty()) {
            throw new MoveException(
                "the copy has not begun, because " + findings.problems().getFirst());
          }
          target.keepHistory();
        }
        follow.run();
      } finally {
        stopping.remove();
      }
    }
    output.result(
        Json.object("group", target.group(), "phase", Phase.OPEN.label()),
        Serving.describe(target));
    return 0;
  }

  /// Loads the state of the target group.
  ///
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
}
