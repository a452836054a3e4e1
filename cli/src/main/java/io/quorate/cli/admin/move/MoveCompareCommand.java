package io.quorate.cli.admin.move;

import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.move.calls.Target;
import io.quorate.move.copy.Comparison;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.store.cluster.following.Following.Phase;
import picocli.CommandLine.Command;

/// The command `quorate move compare`, which compares all keys of an etcd and of the group that
/// follows it.
@Command(
    name = "compare",
    description = {
      "Compares all keys of etcd and of the group that follows it, at the newest revision of the"
          + " group.",
      "It compares values, versions, revisions and leases of keys, and reports the first"
          + " difference. Both sides keep working."
    },
    exitCodeList = {"0:equal", "1:different, or failed", "2:wrong usage"})
final class MoveCompareCommand extends MoveStep {
  @Override
  int run(Target target, ProgressLog log) {
    if (target.load().phase() == Phase.OPEN) {
      throw new MoveException("the migration is complete, so there is nothing to compare");
    }
    requireCopy(target);
    try (var etcd = connectToEtcd(target)) {
      var _ = etcd.revision(); // this call fails if the endpoints belong to another etcd cluster
      var result =
          Comparison.of(etcd, target, () -> target.load().position().completeRevision(), log);
      var json =
          Json.object(
              "group", target.group(), "revision", result.revision(), "equalKeys", result.keys());
      result.difference().ifPresent(difference -> json.addProperty("difference", difference));
      output.result(json, result.describe());
      return result.difference().isEmpty() ? 0 : Failures.EXIT_CODE;
    }
  }
}
