package io.quorate.cli.admin.backup;

import io.quorate.archive.format.Archive;
import io.quorate.archive.format.Catalog;
import io.quorate.archive.replay.Changes;
import io.quorate.archive.replay.Changes.Change;
import io.quorate.base.Bytes;
import io.quorate.cli.options.RangeFlags;
import io.quorate.cli.options.TypedText;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.storage.mvcc.KeyRange;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate backup changes DIR KEY`, which lists the archived puts and deletes of a key
/// or a range.
@Command(
    name = "changes",
    description = {
      "Lists the archived puts and deletes of a key or a range, oldest first. Needs no cluster.",
      "The time is when the change reached the archive, usually within a second. STATE BEFORE is"
          + " the id with which quorate backup extract --moment takes the group just before the"
          + " change. The last line has the options for the last listed delete, or else for the"
          + " last put."
    },
    exitCodeList = {
      "0:listed",
      "1:the archive cannot be read, or has damaged files",
      "2:wrong usage, or there are several archives"
    })
final class BackupChangesCommand extends ReplayCommand {
  /// The maximum number of rows that the table shows for one revision. The table only counts any
  /// further changes, while the JSON output lists all of them.
  private static final int ROWS_OF_A_REVISION = 10;

  /// The format of a row of the table. The columns have fixed widths, because the rows are printed
  /// while the replay is still running.
  private static final String ROW = "%-24s  %-48s  %12s  %-6s  %s";

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "The key as it is, or as this command prints it, such as base64:/wA=.")
  String key = "";

  @Parameters(index = "2", arity = "0..1", paramLabel = "RANGE_END", description = RangeFlags.END)
  @Nullable String end;

  @Mixin RangeFlags flags = new RangeFlags();

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "The group of the keys (default: ${DEFAULT-VALUE}).")
  String group = GroupEntry.DEFAULT;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Only changes from this time on, " + TypedTime.FORMS + ". It also shortens the replay.")
  @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "Only changes up to this time.")
  @Nullable String until;

  @Option(names = "--deletes", description = "Only deletes.")
  boolean onlyDeletes;

  private @Nullable Change last;
  private @Nullable Change lastDelete;

  /// The number of changes found so far that have the same revision as the latest change, [#last].
  private long ofRevision;

  @Override
  int run(List<Archive> archives) throws IOException {
    // The typed key may be meant literally, or as the printed form of another key (such as base64),
    // so both keys are searched.
    var keys = List.of(range(key, end), range(unprinted(key), end == null ? null : unprinted(end)));
    var query =
        new Changes.Query(
            group,
            keys,
            since == null ? 0 : moment("since", since),
            until == null ? Long.MAX_VALUE : moment("until", until));
    if (query.since() > query.until()) {
      throw new UsageException("--since is later than --until: exchange them");
    }
    var catalog = Catalog.read(choice.one(archives));
    catalog.problemTexts().forEach(this::warn);
    Changes.find(ports(), catalog, query, this::print);
    if (!output.isJson()) {
      endRevision();
      var chosen = lastDelete == null ? last : lastDelete;
      output.line(
          chosen == null
              ? "The archive has no such change in the group %s. Another group needs --group, and quorate backup list shows the times that the archive covers."
                  .formatted(group)
              : advice(chosen));
    }
    // The search has skipped the changes in damaged or missing files, so any damage makes the
    // command fail.
    if (catalog.problems().isEmpty() && !hasSkippedDamage()) {
      return 0;
    }
    output.note("quorate: changes may be missing from this list, because the archive is damaged");
    return Failures.EXIT_CODE;
  }

  private static String unprinted(String typed) {
    return Text.ofCell(typed).map(bytes -> TypedText.decode(bytes.toByteArray())).orElse(typed);
  }

  private KeyRange range(String first, @Nullable String rangeEnd) {
    var range = flags.range(first, rangeEnd);
    return KeyRange.of(Bytes.of(range.key().toByteArray()), Bytes.of(range.end().toByteArray()));
  }

  private void print(Change change) {
    if (onlyDeletes && change.kind() == Changes.Kind.PUT) {
      return;
    }
    var changed = ByteSequence.of(change.key().toArray());
    if (output.isJson()) {
      var kind =
          switch (change.kind()) {
            case PUT -> "put";
            case DELETE -> "delete";
            case GROUP_DELETED -> "groupDeleted";
          };
      var object =
          Json.object(
              "time",
              Archive.time(change.time()),
              "before",
              Archive.time(change.before()),
              "momentBefore",
              change.allBefore().toString(),
              "groupMomentBefore",
              change.groupBefore().toString(),
              "revision",
              change.revision(),
              "type",
              kind);
      Json.put(object, "key", changed);
      output.json(object);
    } else {
      printRow(change, Text.cell(changed));
    }
  }

  private void printRow(Change change, String changed) {
    boolean isOfGroup = change.kind() == Changes.Kind.GROUP_DELETED;
    if (last == null) {
      output.line(
          String.format(Locale.ROOT, ROW, "TIME", "STATE BEFORE", "REVISION", "CHANGE", "KEY"));
    } else if (last.revision() != change.revision()
        || last.groupBefore().group() != change.groupBefore().group()
        || isOfGroup) {
      endRevision();
    }
    last = change;
    lastDelete = change.kind() == Changes.Kind.PUT ? lastDelete : change;
    if (++ofRevision <= ROWS_OF_A_REVISION) {
      var kind = change.kind() == Changes.Kind.PUT ? "put" : "delete";
      output.line(
          String.format(
              Locale.ROOT,
              ROW,
              Archive.time(change.time()),
              change.groupBefore(),
              change.revision(),
              kind,
              isOfGroup ? "(the whole group)" : changed));
    }
  }

  private void endRevision() {
    if (ofRevision > ROWS_OF_A_REVISION) {
      output.line(
          String.format(
              Locale.ROOT,
              ROW,
              "",
              "",
              "",
              "",
              "(and %s more in this revision)".formatted(ofRevision - ROWS_OF_A_REVISION)));
    }
    ofRevision = 0;
  }

  private String advice(Change change) {
    return "To extract the state before %s: --group %s --moment %s, or for all groups --moment %s"
        .formatted(
            change.kind() == Changes.Kind.GROUP_DELETED
                ? "the group was deleted"
                : "revision " + change.revision(),
            group,
            change.groupBefore(),
            change.allBefore());
  }
}
