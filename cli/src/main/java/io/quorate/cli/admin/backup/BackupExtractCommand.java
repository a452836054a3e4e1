package io.quorate.cli.admin.backup;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.gson.JsonArray;
import io.quorate.archive.format.Archive;
import io.quorate.archive.format.ArchiveException;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.format.MomentId;
import io.quorate.archive.replay.Extraction;
import io.quorate.archive.replay.Moments;
import io.quorate.archive.replay.ReplayedGroup;
import io.quorate.cli.admin.snapshots.BackupDownload;
import io.quorate.cli.admin.snapshots.SnapshotDownload;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.Snapshot;
import io.quorate.client.SnapshotSink;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.state.snapshot.StoreSnapshot;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate backup extract DIR OUT`, which writes the state of one moment of an archive
/// as an ordinary backup.
@Command(
    name = "extract",
    description = {
      "Writes the state of one moment as an ordinary backup. Needs no cluster.",
      "OUT becomes a directory with a snapshot of each group, for quorate snapshot restore. With"
          + " --group, it becomes one file, which quorate group restore also takes.",
      "Without --moment, --at or --revision, it takes the last moment. If a time or a revision fits"
          + " several moments, it lists their ids and writes nothing."
    },
    exitCodeList = {
      "0:written",
      "1:the moment cannot be restored; stderr names one that can",
      "2:wrong usage, OUT exists, or several moments or archives fit",
      "3:written, but a damaged or missing file had to be skipped"
    })
final class BackupExtractCommand extends ReplayCommand {

  private static final int SKIPPED_DAMAGE = 3;

  @Parameters(
      index = "1",
      paramLabel = "OUT",
      description = "The new directory, or with --group the new file.")
  Path out = Path.of("");

  @Option(
      names = "--moment",
      paramLabel = "ID",
      description =
          "Take the moment with this id, as quorate backup changes and list print it. The id of one"
              + " group's moment gives a file.")
  @Nullable String momentId;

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
          "Write a revision this far above the highest archived one, and drop the history. Restore"
              + " such a backup with --bump-revision 0. By default, the restore chooses a safe"
              + " revision.")
  @Nullable Long bump;

  private record Written(String group, long revision, long newRevision, Path file, long bytes) {}

  @Override
  Path usualWorkDirectory() {
    return out.toAbsolutePath().resolveSibling(".").normalize();
  }

  @Override
  int run(List<Archive> archives) throws IOException {
    var id = momentId == null ? null : parse(momentId);
    boolean isOneGroup = group != null || revision != null || (id != null && !id.hasAllGroups());
    check(isOneGroup);
    var time = at == null ? null : moment("at", at);
    var catalog = Catalog.read(id == null ? choice.one(archives) : archiveOf(id, archives));
    if (isOneGroup) {
      try (var file = new SnapshotDownload(out, output);
          var extraction = extract(catalog, id, time)) {
        continueAbove(archives, catalog, extraction);
        print(catalog, extraction, List.of(writeOne(extraction, file)));
      }
    } else {
      try (var backup = new BackupDownload(out, output);
          var extraction = extract(catalog, id, time)) {
        continueAbove(archives, catalog, extraction);
        print(catalog, extraction, writeAll(extraction, backup));
      }
    }
    if (hasSkippedDamage()) {
      output.note("The result is written, but the archive is damaged: see quorate backup verify.");
      return SKIPPED_DAMAGE;
    }
    return 0;
  }

  /// Parses the id of a moment. A final period or comma is ignored, because the id may have been
  /// copied from a sentence.
  private static MomentId parse(String typed) {
    return MomentId.parse(typed.strip().toLowerCase(Locale.ROOT).replaceFirst("[.,]$", ""))
        .orElseThrow(() ->
            UsageException.mustBe(
                "moment",
                "an id that quorate backup changes or list has printed, such as"
                    + " 614c8ce891af7455-3fa9c2:1.7.18. A time belongs in --at",
                typed));
  }

  /// Finds the archive of a moment. An archive of version 0.7.0 has the suffix 0 in its id until a
  /// later version continues it.
  private Archive archiveOf(MomentId id, List<Archive> archives) throws IOException {
    return choice.matching(archives).stream()
        .filter(each ->
            each.id().equals(id.archive())
                || (id.archive().suffix() == 0 && each.prefix().isEmpty()))
        .findFirst()
        .orElseThrow(() ->
            new ArchiveException(
                "the moment belongs to the archive %s, which is not among those in %s: see quorate backup list"
                    .formatted(id.archive(), location)));
  }

  private Extraction extract(Catalog catalog, @Nullable MomentId id, @Nullable Long time)
      throws IOException {
    if (revision != null) {
      return Extraction.atRevision(
          ports(), catalog, requireNonNullElse(group, GroupEntry.DEFAULT), revision);
    } else if (time != null) {
      return Extraction.at(ports(), catalog, time, group);
    }
    return Extraction.of(ports(), catalog, id == null ? new Moments(catalog).latest() : id, group);
  }

  private void continueAbove(List<Archive> archives, Catalog own, Extraction extraction)
      throws IOException {
    for (var other : archives) {
      if (!Long.valueOf(0).equals(bump) && !other.equals(own.archive())) {
        extraction.continueAbove(Catalog.read(other));
      }
    }
  }

  private Written writeOne(Extraction extraction, SnapshotDownload file) throws IOException {
    var chosen = extraction.replay().named().getFirst();
    var sink = new Sink(file);
    long newRevision = write(extraction, chosen, sink);
    ClusterSnapshot.forceEntry(file.complete());
    return new Written(chosen.name(), chosen.store().revision(), newRevision, out, sink.bytes);
  }

  /// Writes the snapshot of a group, and returns its revision.
  private long write(Extraction extraction, ReplayedGroup replayed, Sink sink) throws IOException {
    var by = bump == null ? OptionalLong.empty() : OptionalLong.of(bump);
    return extraction.write(replayed, by, sink);
  }

  private boolean isInsideArchive() throws IOException {
    var parent = usualWorkDirectory();
    return !isInBucket()
        && Files.exists(parent)
        && parent.toRealPath().startsWith(Path.of(location).toRealPath());
  }

  private void check(boolean isOneGroup) throws IOException {
    if (Stream.of(momentId, at, revision).filter(Objects::nonNull).count() > 1) {
      throw new UsageException("--moment, --at and --revision exclude each other: use one of them");
    } else if (revision != null && revision < 1) {
      throw UsageException.mustBe("revision", "at least 1", revision.toString());
    } else if (bump != null && (bump < 0 || bump > RevisionFloor.MAX_BUMP)) {
      throw UsageException.mustBe(
          "bump-revision", "from 0 to " + RevisionFloor.MAX_BUMP, String.valueOf(bump));
    } else if (out.toString().equals("-")) {
      throw new UsageException("a backup cannot be written to stdout: give a new name as OUT");
    } else if (out.toString().startsWith(Rclone.SCHEME)) {
      throw new UsageException("OUT must be a local name, and DIR comes before it");
    } else if (isInsideArchive()) {
      throw new UsageException(
          "%s is inside the archive: choose an OUT outside %s".formatted(out, location));
    } else if (isOneGroup && Files.exists(out, LinkOption.NOFOLLOW_LINKS)) {
      throw new UsageException("%s exists: for one group, OUT is a new file".formatted(out));
    }
  }

  private List<Written> writeAll(Extraction extraction, BackupDownload backup) throws IOException {
    var revisions = new HashMap<String, Long>();
    var groups = extraction.replay().named();
    for (var each : groups) {
      var sink = new Sink(backup.begin(each.name()));
      revisions.put(each.name(), write(extraction, each, sink));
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
    catalog.problemTexts().forEach(this::warn);
    var time = Archive.time(extraction.time());
    var cluster = Text.id(extraction.id().archive().cluster());
    var table = new Table("GROUP", "REVISION", "REVISION IN FILE", "FILE", "SIZE");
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
      output.json(
          Json.object(
              "cluster",
              cluster,
              "moment",
              extraction.id().toString(),
              "time",
              time,
              "groups",
              groups));
      return;
    }
    output.table(table);
    var name = written.getFirst().group;
    output.line(
        "Extracted the moment %s of cluster %s. Its id is %s."
            .formatted(time, cluster, extraction.id()));

    output.line(
        "Restore it with quorate %s."
            .formatted(
                name.equals(GroupEntry.DEFAULT)
                    ? "snapshot restore %s and the options of each new node: see its --help"
                        .formatted(out)
                    : "group restore %s %s --replace --keep-permissions".formatted(name, out)));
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
