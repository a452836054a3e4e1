package io.quorate.cli.admin.move;

import com.google.gson.JsonObject;
import io.quorate.cli.options.Seconds;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.following.Following.Phase;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate move cut-over`.
@Command(
    name = "cut-over",
    description = {
      "Lets the group serve in place of the etcd that it follows. Writes fail for a moment, but"
          + " watches, leases and locks continue.",
      "It checks and compares both sides, pauses the writes of etcd with an alarm, copies the rest,"
          + " and runs the stop command. It opens the group when etcd answers at none of its URLs.",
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
      names = "--ignore-url",
      paramLabel = "URL",
      description =
          "Do not check this URL of etcd, because its member can never serve again. Can be"
              + " repeated.")
  List<String> ignoredUrls = List.of();

  @Option(names = "--dry-run", description = "Only check and compare. Changes nothing in etcd.")
  boolean isDryRun;

  @Override
  int run(Target target, Notes notes) {
    if (stopCommand.isBlank() && !isDryRun) {
      throw new UsageException(
          "--stop must name the command that stops etcd for good; or add --dry-run");
    }
    Seconds.check("--stop-timeout", stopTimeout, 0);
    var settings =
        new CutOver.Settings(
            stopCommand,
            Duration.ofMillis((long) (stopTimeout * 1000)),
            ignoredUrls,
            spool.checked());
    var phase = target.load().phase();
    requireCopy(target);
    if (phase == Phase.OPEN) {
      output.result(result(target), Serving.describe(target));
      return 0;
    } else if (isDryRun && phase != Phase.FOLLOWING) {
      throw new MoveException("a dry run is not possible during a cut-over");
    }
    try (var etcd = connectToEtcd(target);
        var cutOver = new CutOver(etcd, target, settings, notes)) {
      if (isDryRun) {
        return report(cutOver.check(), target);
      } else if (phase == Phase.STOPPING) {
        cutOver.resume();
      } else {
        begin(cutOver, etcd, target, notes);
      }
      long millis = cutOver.finish().toMillis();
      var json = result(target);
      var line =
          "%s It continues at revision %s"
              .formatted(Serving.describe(target), target.state().position().revision());
      // Only the process that has begun the pause knows its length.
      if (phase != Phase.STOPPING) {
        json.addProperty("pauseMillis", millis);
        line += ", after a pause of %s ms".formatted(millis);
      }
      output.result(json, line + ".");
      return 0;
    } catch (CutOver.Abandoned e) {
      output.note("quorate: " + e.getMessage());
      output.note(e.advice);
      return Failures.EXIT_CODE;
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

  /// After a kill in the pause, etcd first serves again, because the comparison may take minutes.
  private static void begin(CutOver cutOver, Etcd etcd, Target target, Notes notes) {
    if (target.state().phase() == Phase.PAUSED || !Pause.all(etcd).isEmpty()) {
      CutOver.undo(etcd, target);
      notes.say("The pause of an earlier cut-over has ended, and etcd takes writes again.");
    }
    var findings = cutOver.check();
    findings.lines().forEach(notes::say);
    if (!findings.problems().isEmpty()) {
      throw new MoveException(
          "the cut-over has not begun, because of "
              + Text.counted(findings.problems().size(), "problem"));
    }
    cutOver.pause();
  }

  private int report(Findings findings, Target target) {
    if (output.isJson()) {
      output.json(findings.json());
    } else {
      findings.lines().forEach(output::line);
    }
    output.note(
        (findings.problems().isEmpty()
                ? "The cut-over can begin. "
                : "The cut-over would be refused. ")
            + Serving.describe(target));
    return findings.problems().isEmpty() ? 0 : Failures.EXIT_CODE;
  }
}
