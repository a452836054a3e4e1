package io.quorate.cli.admin.groups;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.client.GroupRecovery;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import io.quorate.store.storage.mvcc.RevisionFloor;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate group recover NAME`, which replaces a group that has lost its quorum by a
/// copy of a surviving replica.
@Command(
    name = "recover",
    description = {
      "Replaces a group that has lost its quorum for good by a copy of a surviving replica.",
      "Writes that this replica has not received are lost. The group keeps its name, its settings"
          + " and its permissions. Its sessions and watches end.",
      "The old group stays until the copy is complete. After an interruption, repeat the command."
    },
    exitCodeList = {
      "0:recovered",
      "1:failed, not confirmed, or the group has a quorum",
      "2:wrong usage, or neither a terminal nor --yes"
    })
final class GroupRecoverCommand extends ClusterCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
  String name = "";

  @Option(
      names = "--from",
      paramLabel = "MEMBER",
      description =
          "The name or ID of the member whose replica is copied (default: the most advanced one).")
  String member = "";

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Add this number to the revision, and compact the history. 0 keeps the revisions, so"
              + " fencing tokens may repeat. By default, the group continues at a revision from the"
              + " clock.")
  @Nullable Long bump;

  @Option(
      names = "--yes",
      description = "Confirm that the lost nodes are stopped, without a question.")
  boolean isConfirmed;

  @Override
  public Integer call() {
    GroupCommand.requireName(name);
    if (bump != null && (bump < 0 || bump > RevisionFloor.MAX_BUMP)) {
      throw UsageException.mustBe(
          "bump-revision", "a number from 0 to " + RevisionFloor.MAX_BUMP, String.valueOf(bump));
    }
    try (var client = cluster.connectToAllGroups()) {
      GroupRecovery preview;
      try {
        preview = client.groups().previewRecovery(name, member);
      } catch (QuorateException e) {
        return refuse(e);
      }
      explain(preview);
      if (!isConfirmed && !confirm(String.join(", ", preview.missingVoters()))) {
        output.note("The recovery was cancelled.");
        return 1;
      }
      output.note("Copying the replica on %s.".formatted(preview.nodeName()));
      var from = Text.id(preview.nodeId());
      var done =
          bump != null && bump == 0
              ? client.groups().recoverKeepingRevisions(name, from)
              : client.groups().recover(name, from, bump == null ? 0 : bump);
      output.result(
          Json.object(
              "group",
              name,
              "node",
              Text.id(done.nodeId()),
              "keptRevision",
              done.keptRevision(),
              "revision",
              done.revision()),
          "recovered group %s from %s at revision %s"
              .formatted(name, done.nodeName(), done.revision()));
      return 0;
    }
  }

  private int refuse(QuorateException failure) {
    output.note(Failures.describe(failure));
    if (Failures.mayLackQuorum(failure)) {
      output.note(
          "A recovery needs a quorum of the group default. If its nodes are down, start them. If"
              + " they are lost, see \"A lost quorum\" in docs/operations/recovery.md.");
    }
    return Failures.EXIT_CODE;
  }

  private void explain(GroupRecovery preview) {
    output.note(
        """
        Group %s has no quorum, because %s did not answer.
        If their data still exist, start them instead: that loses nothing.
        A recovery keeps the replica on %s, which has applied revision %s.
        - Writes that it has not received are lost, even if they were acknowledged.
        - A transaction across groups among these writes may remain in its other groups.
        - Sessions end, and watchers that have seen a lost write must read again.
        - All other replicas are deleted, also those that return later.
        - Nodes that are only cut off, and still run, may acknowledge writes that are then lost.\
        """
            .formatted(
                name,
                String.join(", ", preview.missingVoters()),
                preview.nodeName(),
                preview.keptRevision()));
  }

  private boolean confirm(String lost) {
    if (!Terminal.isInteractive()) {
      throw new UsageException(
          "without a terminal, confirm the recovery with --yes, once these nodes are stopped: "
              + lost);
    }
    return Terminal.confirm("Are these nodes stopped: %s? Recover group %s?".formatted(lost, name));
  }
}
