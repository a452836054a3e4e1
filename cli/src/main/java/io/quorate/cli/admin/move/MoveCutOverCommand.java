package io.quorate.cli.admin.move;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.move.adapters.ShellCommand;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.Seconds;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.move.calls.Pause;
import io.quorate.move.calls.Serving;
import io.quorate.move.calls.Target;
import io.quorate.move.checks.EtcdInventory;
import io.quorate.move.checks.Findings;
import io.quorate.move.copy.Migration;
import io.quorate.move.cutover.CutOver;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.ProgressLog;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.following.Following.Phase;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `quorate move cut-over`, which lets a group serve in place of the etcd that it
/// follows.
@Command(
    name = "cut-over",
    description = {
      "Lets the group serve in place of the etcd that it follows. Writes fail for a moment, but"
          + " watches, leases and locks continue.",
      "It checks and compares both sides, pauses the writes of etcd with an alarm, copies the rest,"
          + " and runs the stop command. It opens the group when each member of etcd has stopped.",
      "If it fails before the stop command, etcd serves again. If it fails later or is killed,"
          + " repeat it, or run quorate move undo."
    },
    exitCodeList = {
      "0:Quorate serves, or the dry run has found no problem",
      "1:failed; the last line names the system that serves",
      "2:wrong usage"
    })
final class MoveCutOverCommand extends MoveStep {
  @Mixin SpoolOption spool = new SpoolOption();
  @Mixin AcceptOption accepted = new AcceptOption();

  @Option(
      names = "--stop",
      paramLabel = "COMMAND",
      description =
          "A shell command that stops all members of etcd, and keeps them from starting again. It"
              + " may also lead their addresses to Quorate. It must be safe to repeat.")
  String stopCommand = "";

  @Option(
      names = "--stop-timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "How long a member may still answer after that command (default: ${DEFAULT-VALUE}).")
  double stopTimeout;

  @Option(
      names = "--ignore-member",
      paramLabel = "NAME|ID",
      description =
          "Do not wait for the end of this member of etcd, because it can never serve again. Can be"
              + " repeated.")
  List<String> ignoredMembers = List.of();

  @Option(
      names = "--ignore-url",
      paramLabel = "URL",
      description =
          "Do not check this URL of etcd. If it is the only URL of one member, this is the same as"
              + " --ignore-member. Can be repeated.")
  List<String> ignoredUrls = List.of();

  @Option(names = "--dry-run", description = "Only check and compare. Changes nothing in etcd.")
  boolean isDryRun;

  @Override
  int run(Target target, ProgressLog log) {
    if (stopCommand.isBlank() && !isDryRun) {
      throw new UsageException(
          "--stop must name the command that stops etcd for good; or add --dry-run");
    }
    Seconds.check("--stop-timeout", stopTimeout, 0);
    var scratch = spool.checked(log);
    var phase = target.load().phase();
    requireCopy(target);
    if (phase == Phase.OPEN) {
      output.result(result(target), Serving.describe(target));
      return 0;
    } else if (isDryRun && phase != Phase.FOLLOWING) {
      throw new MoveException("a dry run is not possible during a cut-over");
    }
    try (var etcd = connectToEtcd(target);
        var cutOver =
            new CutOver(
                new Migration(etcd, target, scratch, clock, log),
                new EtcdInventory.Ignored(ignoredMembers, ignoredUrls),
                accepted.risks)) {
      if (isDryRun) {
        return report(
            cutOver.check(),
            Pause.all(etcd).isEmpty()
                ? Serving.describe(target)
                : Serving.describeLeftPause(target));
      }
      var pause =
          cutOver.run(
              new ShellCommand(stopCommand), Duration.ofMillis((long) (stopTimeout * 1000)));
      var json = result(target);
      var line =
          "%s It continues at revision %s"
              .formatted(Serving.describe(target), target.state().position().revision());
      if (pause.isPresent()) {
        json.addProperty("pauseMillis", pause.get().toMillis());
        line += ", after a pause of %s ms".formatted(pause.get().toMillis());
      }
      output.result(json, line + ".");
      return 0;
    }
  }

  private static JsonObject result(Target target) {
    return Json.object(
        "group",
        target.group(),
        "phase",
        Phase.OPEN.label(),
        "revision",
        target.state().position().revision());
  }

  /// Prints the findings of the checks before a cut-over.
  ///
  /// @param serving the text that names which system serves the clients
  private int report(Findings findings, String serving) {
    if (output.isJson()) {
      var json = new JsonObject();
      json.add("passed", Json.array(findings.passed(), JsonPrimitive::new));
      json.add("warnings", Json.array(findings.warnings(), JsonPrimitive::new));
      json.add("problems", Json.array(findings.problems(), JsonPrimitive::new));
      output.json(json);
    } else {
      findings.lines().forEach(output::line);
    }
    output.note(
        (findings.problems().isEmpty()
                ? "The cut-over can begin. "
                : "The cut-over would be refused. ")
            + serving);
    return findings.problems().isEmpty() ? 0 : Failures.EXIT_CODE;
  }
}
