package io.quorate.cli.admin.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.Generation;
import io.quorate.archive.format.Stretch;
import io.quorate.archive.replay.Moments;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `quorate backup list DIR`, which shows which moments of an archive can be restored.
@Command(
    name = "list",
    description = {
      "Shows which moments can be restored, the gaps between them, and the sizes.",
      "It checks all checksums of a directory. In a bucket, it reads only the beginnings and ends"
          + " of files. quorate backup verify also replays them."
    },
    exitCodeList = {
      "0:no damage was found",
      "1:a file is damaged or missing, or there is no base yet",
      "2:wrong usage"
    })
final class BackupListCommand extends ArchiveCommand {
  /// How far a time in the archive may be ahead of this host's clock before the output points that
  /// out. Some tolerance is needed because the clocks of two hosts differ.
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

  @Option(
      names = "--quick",
      description = "Read only the beginnings and ends of files, which misses damage in between.")
  boolean isQuick;

  private long checkedBytes;

  @Override
  int run(List<Archive> archives) throws IOException {
    var matching = choice.matching(archives);
    boolean isIntact = true;
    for (var archive : matching) {
      if (!output.isJson()) {
        output.line((archive.equals(matching.getFirst()) ? "" : "\n") + "Archive " + archive.id());
      }
      var catalog = read(archive);
      try {
        print(catalog, new Moments(catalog).all());
        isIntact &= catalog.problems().isEmpty();
      } catch (ArchiveException e) {
        output.note("quorate: " + e.getMessage());
        isIntact = false;
      }
    }
    if (!checksAll() && !output.isJson()) {
      output.line("The contents of the files were not checked: see quorate backup verify.");
    }
    return isIntact ? 0 : Failures.EXIT_CODE;
  }

  private boolean checksAll() {
    return !isQuick && !isInBucket();
  }

  private Catalog read(Archive archive) throws IOException {
    if (!checksAll()) {
      return Catalog.read(archive);
    }
    long total = archive.files().list().values().stream().mapToLong(Long::longValue).sum();
    return Catalog.check(
        archive,
        bytes -> {
          checkedBytes += bytes;
          showProgress("checking the files, which --quick skips", checkedBytes, total);
        });
  }

  private void print(Catalog catalog, List<Generation> all) {
    var table = new Table("GENERATION", "FROM", "UNTIL", "GROUPS", "BASE", "LOG", "FIRST MOMENT");
    var generations = new JsonArray();
    var gaps = new JsonArray();
    for (int i = 0; i < all.size(); i++) {
      var own = all.get(i);
      var next = i + 1 < all.size() ? all.get(i + 1) : null;
      boolean continues = next != null && own.reaches(next.number());
      var from = Archive.time(own.from());
      var until = Archive.time(next != null && continues ? next.from() : own.until());
      var files = own.files().headMap(next == null ? Long.MAX_VALUE : next.number());
      long logBytes = files.values().stream().mapToLong(Stretch.File::length).sum();
      int groups = own.base().parts().size();
      table.row(
          own.number(),
          from,
          until,
          groups,
          Table.bytes(own.baseBytes()),
          Table.bytes(logBytes),
          own.first());
      generations.add(
          Json.object(
              "generation",
              own.number(),
              "from",
              from,
              "until",
              until,
              "groups",
              groups,
              "baseBytes",
              own.baseBytes(),
              "logBytes",
              logBytes,
              "firstMoment",
              own.first().toString()));
      if (next != null && !continues) {
        table.row("gap", until, Archive.time(next.from()), "", "", "", "");
        gaps.add(Json.object("from", until, "until", Archive.time(next.from())));
      }
    }
    var newest = all.getLast();
    if (output.isJson()) {
      output.json(
          Json.object(
              "cluster",
              Text.id(newest.base().cluster()),
              "archive",
              catalog.archive().id().toString(),
              "last",
              Archive.time(newest.until()),
              "lastMoment",
              newest.last().toString(),
              "generations",
              generations,
              "gaps",
              gaps,
              "clockSteps",
              Json.array(catalog.steps(), BackupListCommand::json),
              "problems",
              Json.array(catalog.problemTexts(), JsonPrimitive::new)));
      return;
    }
    output.table(table);
    for (var step : catalog.steps()) {
      output.line(
          "The clock of the backup's host has stepped from %s to %s."
              .formatted(Archive.time(step.head().time()), Archive.time(step.until())));
    }
    output.line(
        "The last moment of cluster %s is %s. Its id is %s."
            .formatted(Text.id(newest.base().cluster()), age(newest.until()), newest.last()));
    catalog.problemTexts().forEach(this::warn);
  }

  private static JsonObject json(Stretch.File step) {
    return Json.object("from", Archive.time(step.head().time()), "to", Archive.time(step.until()));
  }

  private static String age(long time) {
    var age = Duration.ofMillis(System.currentTimeMillis() - time);
    return age.plus(CLOCK_TOLERANCE).isNegative()
        ? "dated %s ahead of this host's clock, so its age is unknown"
            .formatted(Text.duration(age.negated()))
        : Text.duration(age.isNegative() ? Duration.ZERO : age) + " old";
  }
}
