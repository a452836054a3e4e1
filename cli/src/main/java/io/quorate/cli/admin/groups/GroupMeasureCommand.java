package io.quorate.cli.admin.groups;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.TypedText;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.PrefixSizes;
import io.quorate.server.config.UsageException;
import io.quorate.services.etcd.PrefixService;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "measure",
    description = {
      "Shows what fills a group: its largest prefixes, by bytes and by keys.",
      "LIVE is the size of the present values with their keys. HISTORY is the size of the OLD"
          + " VERSIONS, which a compaction removes. A row includes the rows with longer prefixes."
          + " One node reads the names of all keys in the background, so the command waits up to"
          + " an hour longer than --timeout."
    },
    exitCodeList = {"0:measured", "1:failed, or there is no such group", "2:wrong usage"})
final class GroupMeasureCommand extends ClusterCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
  String name = "";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Measure only the keys, or the paths of znodes, that begin with this.")
  String prefix = "";

  @Option(
      names = "--separator",
      paramLabel = "CHARACTER",
      defaultValue = "/",
      description = "The character that ends a prefix, except in a tree (default: /).")
  String separator = "/";

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "" + PrefixService.DEFAULT_LIMIT,
      description = "Maximum number of rows in each table (default: ${DEFAULT-VALUE}).")
  int limit;

  @Override
  public Integer call() {
    GroupCommand.requireName(name);
    var end = TypedText.bytes(separator).toByteArray();
    if (end.length != 1) {
      throw new UsageException("--separator must be a single byte, such as / or :");
    } else if (TypedText.bytes(prefix).length() > PrefixService.MAX_PREFIX) {
      throw new UsageException(
          "--prefix may have at most %s bytes".formatted(PrefixService.MAX_PREFIX));
    } else if (limit < 1 || limit > PrefixService.MAX_LIMIT) {
      throw new UsageException("--limit must be from 1 to " + PrefixService.MAX_LIMIT);
    }
    cluster.group = name;
    try (var client = cluster.connect()) {
      print(client.maintenance().measurePrefixes(TypedText.bytes(prefix), end[0], limit));
      return 0;
    }
  }

  private void print(PrefixSizes sizes) {
    if (output.isJson()) {
      output.json(summary(sizes));
      return;
    }
    var total = sizes.total();
    var noun = sizes.isTree() ? "znode" : "key";
    output.line(
        "%s%s: %s live, %s of history in %s, before compression"
            .formatted(
                Text.counted(total.keys(), noun),
                prefix.isEmpty() ? "" : " with the prefix " + Text.cell(total.prefix()),
                Table.bytes(total.liveBytes()),
                Table.bytes(total.historyBytes()),
                Text.counted(total.oldVersions(), "old version")));
    output.line(
        "the whole group: %s in use, %s on disk"
            .formatted(Table.bytes(sizes.sizeInUse()), Table.bytes(sizes.sizeOnDisk())));
    print("bytes", sizes.byBytes(), sizes);
    print(noun + "s", sizes.byKeys(), sizes);
  }

  /// Prints one table of prefixes and their sizes. The prefix is the last column, so that a long
  /// prefix does not push the numbers aside.
  private void print(String order, List<PrefixSizes.Size> largest, PrefixSizes sizes) {
    if (largest.isEmpty()) {
      return;
    }
    var table =
        new Table(
            "SIZE",
            "LIVE",
            "HISTORY",
            sizes.isTree() ? "ZNODES" : "KEYS",
            "OLD VERSIONS",
            "PREFIX");
    for (var size : largest) {
      addRow(table, size, Text.cell(size.prefix()));
    }
    var rest = rest(sizes, largest);
    if (rest.keys() + rest.oldVersions() > 0) {
      addRow(table, rest, "(in none of these rows)");
    }
    output.line("");
    output.line("largest by %s:".formatted(order));
    output.table(table);
  }

  private static void addRow(Table table, PrefixSizes.Size size, String label) {
    table.row(
        Table.bytes(size.liveBytes() + size.historyBytes()),
        Table.bytes(size.liveBytes()),
        Table.bytes(size.historyBytes()),
        size.keys(),
        size.oldVersions(),
        label);
  }

  /// Returns the part of the group's total size that the table's rows leave out, such as many small
  /// keys without a separator.
  private PrefixSizes.Size rest(PrefixSizes sizes, List<PrefixSizes.Size> rows) {
    var rest = sizes.total();
    for (var row : rows) {
      if (rows.stream().noneMatch(other -> contains(other, row, sizes))) {
        rest =
            new PrefixSizes.Size(
                rest.prefix(),
                rest.keys() - row.keys(),
                rest.liveBytes() - row.liveBytes(),
                rest.oldVersions() - row.oldVersions(),
                rest.historyBytes() - row.historyBytes());
      }
    }
    return rest;
  }

  /// Whether the prefix of one row of the table includes the keys of another row. A row that does
  /// not end with the separator is a whole key, and includes no other row.
  private boolean contains(PrefixSizes.Size outer, PrefixSizes.Size inner, PrefixSizes sizes) {
    var start = outer.prefix().toByteArray();
    byte end = sizes.isTree() ? (byte) '/' : TypedText.bytes(separator).toByteArray()[0];
    return start.length > 0
        && start[start.length - 1] == end
        && Arrays.mismatch(start, inner.prefix().toByteArray()) == start.length;
  }

  private JsonObject summary(PrefixSizes sizes) {
    var object = Json.object("group", name, "isTree", sizes.isTree(), "total", json(sizes.total()));
    object.add("byBytes", Json.array(sizes.byBytes(), GroupMeasureCommand::json));
    object.add("byKeys", Json.array(sizes.byKeys(), GroupMeasureCommand::json));
    object.add("restByBytes", json(rest(sizes, sizes.byBytes())));
    object.add("restByKeys", json(rest(sizes, sizes.byKeys())));
    object.addProperty("sizeInUse", sizes.sizeInUse());
    object.addProperty("sizeOnDisk", sizes.sizeOnDisk());
    return object;
  }

  private static JsonObject json(PrefixSizes.Size size) {
    var object = new JsonObject();
    Json.put(object, "prefix", size.prefix());
    object.addProperty("keys", size.keys());
    object.addProperty("liveBytes", size.liveBytes());
    object.addProperty("oldVersions", size.oldVersions());
    object.addProperty("historyBytes", size.historyBytes());
    return object;
  }
}
