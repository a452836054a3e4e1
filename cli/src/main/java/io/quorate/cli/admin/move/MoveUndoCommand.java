package io.quorate.cli.admin.move;

import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.move.calls.Target;
import io.quorate.move.cutover.CutOver;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.store.cluster.following.Following.Phase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `quorate move undo`, which rolls back a migration so that etcd serves again.
@Command(
    name = "undo",
    description = {
      "Rolls back a migration: ends a cut-over that has not opened the group, lets etcd take writes"
          + " again, and deletes the group.",
      "The group default cannot be deleted. It stays closed until you delete its cluster."
    },
    exitCodeList = {"0:etcd serves", "1:failed, or Quorate serves already", "2:wrong usage"})
final class MoveUndoCommand extends MoveStep {
  @Option(names = "--keep-copy", description = "Keep the group, for another cut-over.")
  boolean keepsCopy;

  @Override
  int run(Target target, ProgressLog log) {
    var phase = target.load().phase();
    if (phase == Phase.NONE) {
      throw new MoveException("there is nothing to undo");
    } else if (phase == Phase.OPEN) {
      throw new MoveException(
          "the group has opened, so etcd lacks its writes: to go back, run quorate snapshot save"
              + " --format etcd, and restore that file into a new etcd");
    }
    try (var etcd = connectToEtcd(target)) {
      CutOver.undo(etcd, target);
    } catch (MoveException e) {
      if (target.state().phase() != Phase.FOLLOWING && target.state().phase() != Phase.COPYING) {
        throw e;
      }
      output.note("quorate: " + e.getMessage());
      output.note(
          "Quorate does not serve, and releases the addresses of etcd. etcd may still be paused:"
              + " start it, and repeat this command.");
      return Failures.EXIT_CODE;
    }
    boolean deletes = !keepsCopy && !target.isDefault();
    if (deletes) {
      target.delete();
    }
    output.result(
        Json.object("group", target.group(), "deleted", deletes),
        "etcd serves. "
            + (deletes
                    ? "The group %s is deleted."
                    : "The group %s keeps its copy, and serves no clients.")
                .formatted(target.group()));
    return 0;
  }
}
