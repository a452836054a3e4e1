package io.quorate.cli.admin.members;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.cli.process.ShutdownHook;
import io.quorate.client.Membership;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drain",
    description = {
      "Moves the leaders and replicas of a member to other nodes, and shows the progress.",
      "The node stays a member, follows the group default without a vote, and forwards the calls"
          + " of its clients.",
      "Ctrl-C only stops the display. Repeat the command to see the progress again."
    },
    exitCodeList = {
      "0:the node is empty; with --no-wait or --undo: the change has begun",
      "1:failed, or too few nodes would remain",
      "2:wrong usage"
    })
final class MemberDrainCommand extends ClusterCommand {
  private static final Duration POLL = Duration.ofMillis(250);

  /// The shortest time between two reports of the drain's progress, when they are printed as a log.
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(2);

  /// After this many answers in a row that do not show the node as drained, the drain counts as
  /// undone. One is not enough, because a node that lags has not seen the drain yet.
  private static final int MAX_UNMARKED = 40;

  @Parameters(index = "0", paramLabel = "MEMBER", description = MemberCommand.NAME_OR_ID)
  String member = "";

  @Option(names = "--undo", description = "Let the node have replicas again.")
  boolean undoes;

  @Option(names = "--no-wait", description = "End as soon as the drain has begun.")
  boolean endsAtOnce;

  @Override
  public Integer call() throws InterruptedException {
    try (var client = cluster.connectToAnyMember()) {
      var membership = client.membership();
      if (undoes) {
        print(membership.undrain(member), true, member + " may have replicas again");
        return 0;
      }
      long node = membership.drain(member);
      if (endsAtOnce) {
        boolean isDone = progress(membership, node).step() == DrainProgress.Step.DONE;
        print(node, isDone, (isDone ? "drained " : "draining ") + member);
        return 0;
      } else if (!await(membership, node)) {
        output.note("quorate: the drain was undone, or the member was removed: see quorate status");
        return 1;
      }
      print(node, true, "drained " + member);
      return 0;
    }
  }

  private void print(long node, boolean isDone, String text) {
    output.result(Json.object("node", Text.id(node), "drained", !undoes, "done", isDone), text);
  }

  /// Shows the progress of the drain until it has ended.
  ///
  /// @return false if the node is no longer marked as drained, because the drain was undone
  private boolean await(Membership membership, long node) throws InterruptedException {
    var farewell =
        new Thread(
            () -> output.note("The drain continues: see quorate status. To end it, add --undo."));
    Runtime.getRuntime().addShutdownHook(farewell);
    try {
      return follow(membership, node);
    } finally {
      ShutdownHook.remove(farewell);
    }
  }

  private boolean follow(Membership membership, long node) throws InterruptedException {
    var screen = output.screen();
    List<String> logged = List.of();
    long logAt = System.nanoTime();
    for (int unmarked = 0; unmarked < MAX_UNMARKED; ) {
      var progress = progress(membership, node);
      boolean isDone = progress.step() == DrainProgress.Step.DONE;
      if (Terminal.isInteractive() && !output.isJson()) {
        screen.show(progress.lines());
      } else if (!progress.lines().equals(logged) && (isDone || System.nanoTime() - logAt >= 0)) {
        logged = progress.lines();
        logged.forEach(output::note);
        logAt = System.nanoTime() + LOG_INTERVAL.toNanos();
      }
      if (isDone) {
        return true;
      }
      unmarked = progress.step() == DrainProgress.Step.UNMARKED ? unmarked + 1 : 0;
      Thread.sleep(POLL);
    }
    return false;
  }

  private DrainProgress progress(Membership membership, long node) {
    try {
      return DrainProgress.of(member, node, membership.placement(), membership.waitingGroups());
    } catch (QuorateException e) {
      return new DrainProgress(
          DrainProgress.Step.UNKNOWN, List.of("the progress is unknown: " + e.getMessage()));
    }
  }
}
