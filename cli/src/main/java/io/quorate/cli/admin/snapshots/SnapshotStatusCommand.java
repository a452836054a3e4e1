package io.quorate.cli.admin.snapshots;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.SnapshotFile;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.NodeEntry;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "status",
    description = {
      "Verifies a snapshot of Quorate or etcd, and prints a summary. FILE can also be a directory"
          + " with the snapshots of all groups. Needs no running node."
    },
    exitCodeList = {
      "0:the file is intact",
      "2:it is damaged, or not a snapshot of a supported version",
      "3:the file of a group is not usable, but the other groups can be restored"
    })
final class SnapshotStatusCommand extends BaseCommand {
  static final int INCOMPLETE = 3;

  @Mixin Output output = new Output();

  @Mixin SnapshotOptions source = new SnapshotOptions();

  @Override
  public Integer call() {
    var snapshot = source.snapshot(output);
    var checked = snapshot.check();
    print(output, snapshot.coversAllGroups(), checked);
    return checked.unusable().isEmpty() ? 0 : INCOMPLETE;
  }

  /// Prints what the snapshots contain, as a table or as JSON.
  ///
  /// @param allGroups whether there is a snapshot of each group
  static void print(Output output, boolean allGroups, ClusterSnapshot.Checked checked) {
    var found = checked.intact();
    if (allGroups) {
      warnOfMissingGroups(output, checked);
    }
    if (!output.isJson()) {
      output.table(table(allGroups, found));
    } else if (allGroups) {
      var groups = new JsonArray();
      found.forEach((group, status) -> {
        var object = new JsonObject();
        object.addProperty("group", group);
        describe(status, object);
        groups.add(object);
      });
      output.json(
          Json.object(
              "groups",
              groups,
              "unusable",
              Json.array(List.copyOf(checked.unusable().keySet()), JsonPrimitive::new)));
    } else {
      var object = new JsonObject();
      describe(found.values().iterator().next(), object);
      output.json(object);
    }
  }

  private static void warnOfMissingGroups(Output output, ClusterSnapshot.Checked checked) {
    checked
        .unusable()
        .forEach((group, why) ->
            output.note("quorate: the group %s is left out: %s".formatted(group, why)));
    var missing =
        checked.intact().firstEntry().getValue().summary().groups().groups().stream()
            .map(GroupEntry::name)
            .filter(name ->
                !checked.intact().containsKey(name) && !checked.unusable().containsKey(name))
            .toList();
    if (!missing.isEmpty()) {
      output.note(
          "Warning: the backup lacks %s %s. Add what is missing from an earlier backup with quorate group restore."
              .formatted(
                  missing.size() == 1 ? "the group" : "the groups", GroupHealth.names(missing)));
    }
  }

  private static void describe(SnapshotFile.Status status, JsonObject object) {
    var head = status.summary().head();
    object.addProperty("sha256", status.sha256());
    object.addProperty("cluster", cluster(status));
    var disks = new JsonArray();
    status.summary().nodes().stream()
        .filter(NodeEntry::hasDisk)
        .forEach(node -> disks.add(HexFormat.of().formatHex(node.disk().toArray())));
    object.add("disks", disks);
    object.addProperty("revision", head.newest());
    object.addProperty("compactRevision", head.compacted());
    object.addProperty("totalKey", status.summary().changes());
    object.addProperty("totalSize", status.bytes());
  }

  private static String cluster(SnapshotFile.Status status) {
    return status.isOfEtcd() ? "etcd" : Long.toHexString(status.summary().head().cluster());
  }

  private static Table table(boolean allGroups, Map<String, SnapshotFile.Status> found) {
    var heads =
        new ArrayList<>(List.of("HASH", "REVISION", "COMPACTED", "CHANGES", "SIZE", "CLUSTER"));
    if (allGroups) {
      heads.addFirst("GROUP");
    }
    var table = new Table(heads.toArray(String[]::new));
    found.forEach((group, status) -> {
      var head = status.summary().head();
      var cells =
          new ArrayList<Object>(
              List.of(
                  status.sha256().substring(0, 8),
                  head.newest(),
                  head.compacted(),
                  status.summary().changes(),
                  Table.bytes(status.bytes()),
                  cluster(status)));
      if (allGroups) {
        cells.addFirst(group);
      }
      table.row(cells.toArray());
    });
    return table;
  }
}
