package io.quorate.cli.admin.members;

import com.google.gson.JsonObject;
import io.quorate.cli.admin.members.ReplacementProgress.Step;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.client.Membership;
import io.quorate.client.QuorateException;
import io.quorate.client.Replacement;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "replace",
    description = {
      "Replaces a member whose disk is lost or damaged, and shows how its new node catches up.",
      "The old ID leaves, and a new ID gets its role. Start the node with an empty data directory,"
          + " before or after this command.",
      "Ctrl-C only stops the display. Repeat the command to see the progress again."
    },
    exitCodeList = {
      "0:the new node has its role and the old ID is gone; with --no-wait: the replacement has"
          + " begun",
      "1:failed",
      "2:wrong usage"
    })
final class MemberReplaceCommand extends ClusterCommand {
  private static final Duration POLL = Duration.ofMillis(250);

  @Parameters(index = "0", paramLabel = "MEMBER", description = MemberCommand.NAME_OR_ID)
  String member = "";

  @Option(
      names = "--peer-urls",
      split = ",",
      paramLabel = "URL",
      description = "Where the other nodes reach the new node (default: the member's peer URLs).")
  List<String> peerUrls = List.of();

  @Option(names = "--no-wait", description = "End as soon as the replacement has begun.")
  boolean endsAtOnce;

  @Override
  public Integer call() throws InterruptedException {
    try (var client = cluster.connectToAnyMember()) {
      var membership = client.membership();
      var replacement = membership.replace(member, peerUrls);
      if (!output.isJson()) {
        var leaving =
            replacement.oldNodeId() == 0
                ? ""
                : "ID %s leaves, and ".formatted(Text.id(replacement.oldNodeId()));
        output.line(
            "replacing %s: %sID %s joins"
                .formatted(member, leaving, Text.id(replacement.newNodeId())));
      }
      if (endsAtOnce) {
        var progress = progress(membership, replacement);
        progress.lines().forEach(output::note);
        progress.advice().forEach(output::note);
        print(replacement, progress.step() == Step.DONE);
        return 0;
      } else if (!await(membership, replacement)) {
        output.note("quorate: the new member was removed meanwhile: see quorate member list");
        return 1;
      }
      print(replacement, true);
      return 0;
    }
  }

  private void print(Replacement replacement, boolean isDone) {
    if (output.isJson()) {
      var object = new JsonObject();
      object.addProperty("oldNode", Text.id(replacement.oldNodeId()));
      object.addProperty("node", Text.id(replacement.newNodeId()));
      object.addProperty("done", isDone);
      output.json(object);
    } else if (isDone) {
      output.line("replaced " + member);
    }
  }

  /// Shows the progress of the replacement until it has ended.
  ///
  /// @return false if the new member was removed
  private boolean await(Membership membership, Replacement replacement)
      throws InterruptedException {
    var farewell = new Thread(() -> output.note("The replacement continues: see quorate status."));
    Runtime.getRuntime().addShutdownHook(farewell);
    try {
      var display = new ReplacementDisplay(output, Terminal.isInteractive() && !output.isJson());
      while (true) {
        var progress = progress(membership, replacement);
        display.show(progress, System.nanoTime());
        if (progress.step() == Step.DONE) {
          return true;
        } else if (progress.step() == Step.UNKNOWN && isRemoved(membership, replacement)) {
          return false;
        }
        Thread.sleep(POLL);
      }
    } finally {
      ShutdownHook.remove(farewell);
    }
  }

  private static ReplacementProgress progress(Membership membership, Replacement replacement) {
    try {
      return ReplacementProgress.of(replacement, membership.placement());
    } catch (QuorateException e) {
      return ReplacementProgress.unknown(String.valueOf(e.getMessage()));
    }
  }

  /// Whether the new member was removed. This takes a linearizable list of the members, because a
  /// lagging node would also not list the new member.
  private static boolean isRemoved(Membership membership, Replacement replacement) {
    try {
      return membership.list().stream().noneMatch(each -> each.nodeId() == replacement.newNodeId());
    } catch (QuorateException e) {
      return false;
    }
  }
}
