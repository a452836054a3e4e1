package io.quorate.cli.admin.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.ArchiveFiles;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.FileKind;
import io.quorate.archive.format.Generation;
import io.quorate.archive.replay.Moments;
import io.quorate.archive.replay.Verification;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.server.config.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `quorate backup verify DIR`, which checks the files of an archive by replaying them.
@Command(
    name = "verify",
    description = {
      "Checks the files of an archive by a replay. Needs no cluster.",
      "Each frame must have its checksum, and each group must reach the revisions that it had in"
          + " the cluster. At the end of a generation, the hash of each group's state must equal"
          + " that in the next base."
    },
    exitCodeList = {
      "0:the chosen generations are intact",
      "1:a file is damaged or missing, the archive is too old, or there is no base yet",
      "2:wrong usage, or there are several archives"
    })
final class BackupVerifyCommand extends ReplayCommand {
  @Option(
      names = "--newest",
      paramLabel = "N",
      description =
          "Check only the newest N generations. A comparison of hashes needs two (default: all).")
  @Nullable Integer newest;

  @Option(
      names = "--generation",
      paramLabel = "NUMBER",
      split = ",",
      description = "Check only these generations, as quorate backup list numbers them.")
  List<Long> numbers = List.of();

  @Option(
      names = "--max-age",
      paramLabel = "DURATION",
      description = "Fail if the last moment is older than this, such as 10m.")
  @Nullable String maxAge;

  @Option(
      names = "--report-to",
      paramLabel = "DIR",
      description =
          "The directory of quorate backup run. Checks the archive that this command writes, and"
              + " leaves the result there for its metrics.")
  @Nullable Path reportTo;

  private @Nullable Duration limit;

  /// The number of the last log file that has passed the verification; 0 if the verification has
  /// failed.
  private long verifiedFile;

  @Override
  public Integer call() throws IOException {
    limit = maxAge == null ? null : TypedTime.duration("max-age", maxAge, Duration.ofSeconds(1));
    if (newest != null && !numbers.isEmpty()) {
      throw new UsageException("--newest and --generation exclude each other: use one of them");
    } else if (reportTo != null && !numbers.isEmpty()) {
      throw new UsageException(
          "a report must cover the newest generation: use --newest in place of --generation");
    } else if (newest != null && newest < 1) {
      throw UsageException.mustBe("newest", "at least 1", newest.toString());
    } else if (reportTo == null) {
      return super.call();
    }
    Archive reported;
    try {
      reported = choice.current(ArchiveDirectory.archivesIn(reportTo));
    } catch (ArchiveException e) {
      throw explained(e);
    }
    choice.id = reported.id().toString();
    try {
      return super.call();
    } finally {
      report(reported, new ArchiveDirectory(reportTo));
    }
  }

  private void report(Archive archive, ArchiveFiles files) throws IOException {
    var failed = archive.name(FileKind.FAILED, 0);
    if (verifiedFile == 0) {
      files.touch(failed);
      return;
    }
    var earlier = archive.among(files.list(), FileKind.VERIFIED).headMap(verifiedFile);
    files.touch(archive.name(FileKind.VERIFIED, verifiedFile));
    for (long number : earlier.keySet()) {
      files.delete(archive.name(FileKind.VERIFIED, number));
    }
    files.delete(failed);
  }

  @Override
  int run(List<Archive> archives) throws IOException {
    long begun = System.currentTimeMillis();
    var catalog = Catalog.read(choice.one(archives));
    var all = new Moments(catalog).all();
    var result = Verification.of(ports(), catalog, wanted(all));
    var problems = new ArrayList<>(result.problems());
    if (limit != null) {
      checkAge(all.getLast(), result, begun, limit).ifPresent(problems::add);
    }
    if (result.intervals().isEmpty() && problems.isEmpty()) {
      problems.add("the archive has no generation that can be checked");
    }
    print(catalog, result.intervals(), problems);
    if (!problems.isEmpty()) {
      return Failures.EXIT_CODE;
    }
    verifiedFile = result.intervals().getLast().last().point().file();
    return 0;
  }

  private LongPredicate wanted(List<Generation> all) {
    var present = all.stream().map(Generation::number).toList();
    if (!present.containsAll(numbers)) {
      throw new ArchiveException(
          "--generation names a generation without an intact base: the archive has " + present);
    } else if (!numbers.isEmpty()) {
      return numbers::contains;
    }
    long first = newest == null || newest > all.size() ? 0 : present.get(all.size() - newest);
    return number -> number >= first;
  }

  /// Checks that the archive's newest moment is within `--max-age`, and returns the problem if it
  /// is not.
  ///
  /// @param now the time at which the files were listed, because the replay may have taken hours
  ///   since then
  private static Optional<String> checkAge(
      Generation newest, Verification.Result result, long now, Duration limit) {
    long lagMillis =
        result.intervals().stream()
            .filter(each -> each.last().point().equals(newest.last().point()))
            .mapToLong(Verification.Interval::lagMillis)
            .findFirst()
            .orElse(0);
    var age = Duration.ofMillis(now - (newest.until() - lagMillis));
    if (age.abs().compareTo(limit) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        age.isNegative()
            ? "the last moment is dated %s ahead, so its age is unknown: check the clocks"
                .formatted(Text.duration(age.abs()))
            : "the last moment with the writes of all groups is %s old, which is more than --max-age: check whether quorate backup run is running"
                .formatted(Text.duration(age)));
  }

  private void print(
      Catalog catalog, List<Verification.Interval> intervals, List<String> problems) {
    var table = new Table("GENERATION", "FROM", "VERIFIED UNTIL", "GROUPS EQUAL TO THE NEXT BASE");
    var generations = new JsonArray();
    for (var each : intervals) {
      var from = Archive.time(each.from());
      var until = Archive.time(each.until());
      table.row(
          each.generation(),
          from,
          until,
          each.compared() == 0 ? "(none compared)" : String.valueOf(each.compared()));
      generations.add(
          Json.object(
              "generation",
              each.generation(),
              "from",
              from,
              "until",
              until,
              "comparedGroups",
              each.compared()));
    }
    var last = intervals.isEmpty() ? "" : Archive.time(intervals.getLast().until());
    var lastMoment = intervals.isEmpty() ? "" : intervals.getLast().last().toString();
    if (output.isJson()) {
      output.json(
          Json.object(
              "archive",
              catalog.archive().id().toString(),
              "last",
              last,
              "lastMoment",
              lastMoment,
              "generations",
              generations,
              "problems",
              Json.array(problems, JsonPrimitive::new)));
      return;
    }
    output.table(table);
    problems.forEach(problem -> output.line(problem + "."));
    if (problems.isEmpty()) {
      boolean hasAll = intervals.size() == catalog.generations().size();
      output.line(hasAll ? "The archive is intact." : "These generations are intact.");
      if (intervals.stream().allMatch(each -> each.compared() == 0)) {
        output.line("No hash was compared, because that needs a base after the replayed log.");
      }
    }
    output.line(
        last.isEmpty()
            ? "No moment was verified."
            : "The last verified moment is %s. Its id is %s.".formatted(last, lastMoment));
  }
}
