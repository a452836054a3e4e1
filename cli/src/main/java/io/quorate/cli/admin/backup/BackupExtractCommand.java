package io.quorate.cli.admin.backup;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonArray;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.replay.Extraction;
import io.quorate.cli.admin.snapshots.BackupDownload;
import io.quorate.cli.admin.snapshots.SnapshotDownload;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.Snapshot;
import io.quorate.client.SnapshotSink;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.services.recovery.RecoveryService;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.StoreSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate backup extract DIR OUT`.
@Command(
    name = "extract",
    description = {
      "Writes the state of one moment as an ordinary backup. Needs no cluster.",
      "OUT becomes a directory with a snapshot of each group, for quorate snapshot restore. With"
          + " --group, it becomes one file, which quorate group restore also takes.",
      "Without --at or --revision, it takes the last moment."
    },
    exitCodeList = {
      "0:written",
      "1:the moment cannot be restored; stderr names one that can",
      "2:wrong usage, or OUT exists"
    })
final class BackupExtractCommand extends ReplayCommand {
  private static final long USUAL_BUMP = 1_000_000_000;

  @Parameters(
      index = "1",
      paramLabel = "OUT",
      description = "The new directory, or with --group the new file.")
  Path out = Path.of("");

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Take the last moment up to this time, "
              + TypedTime.FORMS
              + ". A time without a zone is local.")
  @Nullable String at;

  @Option(names = "--group", paramLabel = "NAME", description = "Take only this group.")
  @Nullable String group;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Take one group at this revision. Without --group, that is default.")
  @Nullable Long revision;

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      description =
          "Continue this far above the highest archived revision, and drop the history. Then no"
              + " fencing token repeats, and old watches end. 0 keeps revisions and history"
              + " (default: ${DEFAULT-VALUE}).")
  long bump = USUAL_BUMP;

  private record Written(String group, long revision, long newRevision, Path file, long bytes) {}

  @Override
  Path usualWorkDirectory() {
    return out.toAbsolutePath().resolveSibling(".").normalize();
  }

  @Override
  int run(Archive archive, Catalog catalog) throws IOException {
    check();
    long time = at == null ? Extraction.LATEST : moment("at", at);
    var only = group == null && revision != null ? GroupEntry.DEFAULT : group;
    if (only == null) {
      try (var backup = new BackupDownload(out, output);
          var extraction = Extraction.at(ports(archive), catalog, time, null)) {
        print(catalog, extraction, writeAll(extraction, backup));
      }
      return 0;
    }
    try (var file = new SnapshotDownload(out, output);
        var extraction =
            revision == null
                ? Extraction.at(ports(archive), catalog, time, only)
                : Extraction.atRevision(ports(archive), catalog, only, revision)) {
      var chosen = extraction.replay().named().getFirst();
      var sink = new Sink(file);
      long newRevision = extraction.write(chosen, bump, sink);
      ClusterSnapshot.forceEntry(file.complete());
      print(
          catalog,
          extraction,
          List.of(new Written(only, chosen.store().revision(), newRevision, out, sink.bytes)));
    }
    return 0;
  }

  private void check() {
    if (at != null && revision != null) {
      throw new UsageException("--at and --revision exclude each other: use one of them");
    } else if (revision != null && revision < 1) {
      throw UsageException.mustBe("revision", "at least 1", revision.toString());
    } else if (bump < 0 || bump > RecoveryService.MAX_BUMP) {
      throw UsageException.mustBe(
          "bump-revision", "from 0 to " + RecoveryService.MAX_BUMP, String.valueOf(bump));
    } else if (out.toString().equals("-")) {
      throw new UsageException("a backup cannot be written to stdout: give a new name as OUT");
    } else if (out.toAbsolutePath()
        .normalize()
        .startsWith(directory.toAbsolutePath().normalize())) {
      throw new UsageException(
          "%s is inside the archive: choose an OUT outside %s".formatted(out, directory));
    } else if ((group != null || revision != null)
        && Files.exists(out, LinkOption.NOFOLLOW_LINKS)) {
      throw new UsageException(
          "%s exists: with --group or --revision, OUT is a new file".formatted(out));
    }
  }

  private List<Written> writeAll(Extraction extraction, BackupDownload backup) throws IOException {
    var revisions = new HashMap<String, Long>();
    var groups = extraction.replay().named();
    for (var each : groups) {
      var sink = new Sink(backup.begin(each.name()));
      revisions.put(each.name(), extraction.write(each, bump, sink));
      backup.end(each.name(), new Snapshot(sink.bytes, sink.sha256, ""));
    }
    var saved = backup.complete();
    return groups.stream()
        .map(each -> {
          var savedGroup = requireNonNull(saved.get(each.name()));
          return new Written(
              each.name(),
              each.store().revision(),
              requireNonNull(revisions.get(each.name())),
              savedGroup.file(),
              savedGroup.snapshot().bytes());
        })
        .toList();
  }

  private void print(Catalog catalog, Extraction extraction, List<Written> written) {
    catalog.problems().forEach(this::warn);
    var time = Archive.time(extraction.replay().time());
    var table = new Table("GROUP", "REVISION", "CONTINUES AT", "FILE", "SIZE");
    var groups = new JsonArray();
    for (var each : written) {
      table.row(each.group, each.revision, each.newRevision, each.file, Table.bytes(each.bytes));
      groups.add(
          Json.object(
              "group",
              each.group,
              "revision",
              each.revision,
              "newRevision",
              each.newRevision,
              "file",
              each.file.toString(),
              "bytes",
              each.bytes));
    }
    if (output.isJson()) {
      output.json(Json.object("time", time, "groups", groups));
      return;
    }
    output.table(table);
    var name = written.getFirst().group;
    output.line(
        "Extracted the moment %s. Restore it with quorate %s."
            .formatted(
                time,
                name.equals(GroupEntry.DEFAULT)
                    ? "snapshot restore " + out
                    : "group restore %s %s --replace".formatted(name, out)));
  }

  private static final class Sink implements Extraction.Sink {
    private final SnapshotSink file;
    private long bytes;
    private String sha256 = "";

    Sink(SnapshotSink file) {
      this.file = file;
    }

    @Override
    public void take(StoreSnapshot.Chunk chunk) throws IOException {
      var piece = chunk.bytes().toArray();
      file.take(piece, chunk.remaining());
      bytes += piece.length;
      sha256 = chunk.last() ? HexFormat.of().formatHex(piece) : sha256;
    }
  }
}
