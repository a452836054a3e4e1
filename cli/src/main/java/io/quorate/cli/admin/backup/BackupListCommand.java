package io.quorate.cli.admin.backup;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.Stretch;
import io.quorate.archive.replay.Moments;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import java.time.Duration;
import picocli.CommandLine.Command;

/// `quorate backup list DIR`.
@Command(
    name = "list",
    description = {
      "Shows which moments can be restored, the gaps between them, and the sizes.",
      "It reads only the beginning and the end of each file. quorate backup verify reads"
          + " everything."
    },
    exitCodeList = {
      "0:no damage was found",
      "1:a file is damaged or missing, or there is no base yet",
      "2:wrong usage"
    })
final class BackupListCommand extends ArchiveCommand {
  @Override
  int run(Archive archive, Catalog catalog) {
    var all = new Moments(catalog).all();
    var table = new Table("GENERATION", "FROM", "UNTIL", "GROUPS", "BASE", "LOG");
    var generations = new JsonArray();
    var gaps = new JsonArray();
    for (int i = 0; i < all.size(); i++) {
      var own = all.get(i);
      var next = i + 1 < all.size() ? all.get(i + 1) : null;
      var from = Archive.time(own.from());
      var until = Archive.time(next == null ? own.until() : Math.min(own.until(), next.from()));
      var files = own.files().headMap(next == null ? Long.MAX_VALUE : next.number());
      long logBytes = files.values().stream().mapToLong(Stretch.File::length).sum();
      int groups = own.base().parts().size();
      table.row(
          own.number(), from, until, groups, Table.bytes(own.baseBytes()), Table.bytes(logBytes));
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
              logBytes));
      if (next != null && own.until() < next.from()) {
        table.row("gap", until, Archive.time(next.from()), "", "", "");
        gaps.add(Json.object("from", until, "until", Archive.time(next.from())));
      }
    }
    var cluster = Text.id(all.getLast().base().cluster());
    long last = all.getLast().until();
    if (output.isJson()) {
      output.json(
          Json.object(
              "cluster",
              cluster,
              "last",
              Archive.time(last),
              "generations",
              generations,
              "gaps",
              gaps,
              "problems",
              Json.array(catalog.problems(), JsonPrimitive::new)));
    } else {
      output.table(table);
      var age = Duration.ofMillis(Math.max(0, System.currentTimeMillis() - last));
      output.line(
          "The last moment of cluster %s is %s old.".formatted(cluster, Text.duration(age)));
      catalog.problems().forEach(this::warn);
    }
    return catalog.problems().isEmpty() ? 0 : Failures.EXIT_CODE;
  }
}
