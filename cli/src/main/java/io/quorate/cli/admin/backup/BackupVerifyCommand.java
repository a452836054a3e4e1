package io.quorate.cli.admin.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.replay.Verification;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import java.io.IOException;
import picocli.CommandLine.Command;

/// `quorate backup verify DIR`.
@Command(
    name = "verify",
    description = {
      "Checks all files of an archive by a replay. Needs no cluster.",
      "Each frame must have its checksum, and each group must reach the revisions that it had in"
          + " the cluster."
    },
    exitCodeList = {
      "0:the archive is intact",
      "1:a file is damaged or missing, or there is no base yet",
      "2:wrong usage"
    })
final class BackupVerifyCommand extends ReplayCommand {
  @Override
  int run(Archive archive, Catalog catalog) throws IOException {
    var result = Verification.of(ports(archive), catalog);
    var table = new Table("GENERATION", "FROM", "VERIFIED UNTIL");
    var generations = new JsonArray();
    for (var each : result.intervals()) {
      table.row(each.generation(), Archive.time(each.from()), Archive.time(each.until()));
      generations.add(
          Json.object(
              "generation",
              each.generation(),
              "from",
              Archive.time(each.from()),
              "until",
              Archive.time(each.until())));
    }
    var last =
        result.intervals().isEmpty() ? "" : Archive.time(result.intervals().getLast().until());
    if (output.isJson()) {
      output.json(
          Json.object(
              "last",
              last,
              "generations",
              generations,
              "problems",
              Json.array(result.problems(), JsonPrimitive::new)));
    } else {
      output.table(table);
      result.problems().forEach(problem -> output.line(problem + "."));
      output.line(
          (result.problems().isEmpty() ? "The archive is intact. " : "")
              + (last.isEmpty()
                  ? "No moment can be restored."
                  : "The last moment that can be restored is %s.".formatted(last)));
    }
    return result.problems().isEmpty() ? 0 : Failures.EXIT_CODE;
  }
}
