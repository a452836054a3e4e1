package io.quorate.cli.admin.snapshots;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Snapshot;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "save",
    description = {
      "Saves the state of a node to a file. It takes the first of --endpoints that answers.",
      "The snapshot contains one group. With --all-groups, FILE is a new directory that gets a"
          + " snapshot of each group. They all show the same moment; writes pause briefly for it.",
      "With --format etcd, FILE is for etcdutl snapshot restore. It has the keys, history and"
          + " leases of one group, and for default also the users and roles.",
      "With --format zookeeper, FILE is a new directory from which ZooKeeper 3.9 starts. It has the"
          + " znodes and ACLs of the tree that --group names, without sessions and ephemerals.",
      "A node without a leader saves what it has, with a warning.",
      "Each snapshot is first written to FILE.part, and renamed once its SHA-256 is verified and it"
          + " is durable. That replaces an existing FILE. A second command with the same FILE is"
          + " refused meanwhile."
    },
    exitCodeList = {
      "0:saved",
      "1:failed; FILE is unchanged",
      "2:wrong usage, or FILE is in use",
      "3:saved, but without the groups that stderr names"
    })
final class SnapshotSaveCommand extends ClusterCommand {
  private static final int INCOMPLETE = 3;

  enum Format {
    QUORATE,
    ETCD,
    ZOOKEEPER
  }

  @Parameters(index = "0", paramLabel = "FILE")
  Path file = Path.of("");

  @Option(names = "--all-groups", description = "Save the snapshots of all groups to a directory.")
  boolean allGroups;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "The format of FILE: quorate (default), etcd or zookeeper.")
  Format format = Format.QUORATE;

  @Override
  public Integer call() throws IOException {
    boolean isDirectory = allGroups || format == Format.ZOOKEEPER;
    checkName(isDirectory);
    if (allGroups && format == Format.ETCD) {
      throw new UsageException(
          "a file of etcd holds one group: omit --all-groups, and save each group with --group"
              + " NAME");
    }
    if (allGroups && format == Format.ZOOKEEPER) {
      throw new UsageException(
          "a directory of ZooKeeper holds one tree: omit --all-groups, and save each tree with"
              + " --group NAME");
    }
    try (var all = allGroups ? cluster.connectToAllGroups() : cluster.connect()) {
      if (!isDirectory && Files.exists(file) && !Files.isRegularFile(file)) {
        throw new UsageException(
            "FILE must be a new or a regular file, and \"%s\" is neither".formatted(file));
      }
      var client = firstThatAnswers(all);
      int others = otherGroups(client.inGroup(GroupEntry.DEFAULT));
      if (allGroups) {
        return saveAll(client);
      }
      saveOne(client);
      if (others > 0 && cluster.coversAll()) {
        output.note(
            "This snapshot contains only the group default, and not the other %s. To save all, use %s."
                .formatted(
                    others == 1 ? "group" : others + " groups",
                    format == Format.ETCD ? "--group for each" : "--all-groups"));
      }
      return 0;
    }
  }

  private void checkName(boolean isDirectory) {
    // A path has lost the slash at its end.
    var typed = spec.positionalParameters().getFirst().originalStringValues().getFirst();
    if (typed.equals("-")) {
      throw new UsageException(
          "a snapshot cannot be written to stdout: give the name of a "
              + (isDirectory ? "new directory" : "file"));
    } else if (typed.endsWith("/") && !isDirectory) {
      throw new UsageException(
          "\"%s\" names a directory: give the name of a file, or save a directory with --all-groups"
              .formatted(typed));
    } else if (Files.isSymbolicLink(file) && isDirectory && !Files.exists(file)) {
      throw new UsageException(
          "\"%s\" is a link whose target does not exist: create the target, or choose another name"
              .formatted(typed));
    }
  }

  /// All parts of a snapshot come from one node. If no other answers, that is the last one.
  private static QuorateClient firstThatAnswers(QuorateClient all) {
    int last = all.addresses().size() - 1;
    for (int i = 0; i < last; i++) {
      try {
        otherGroups(all.only(i).inGroup(GroupEntry.DEFAULT));
        return all.only(i);
      } catch (QuorateException e) {
        // The error of the last node is reported.
      }
    }
    return all.only(last);
  }

  /// Counts the groups beside `default`. This also fails soon if the node does not respond, while
  /// the first piece of a snapshot may take minutes.
  private static int otherGroups(QuorateClient client) {
    try {
      return client.groups().listSerializable().size() - 1;
    } catch (QuorateException e) {
      if (e.code().equals("UNIMPLEMENTED")) {
        return 0; // etcd has no groups
      }
      throw e;
    }
  }

  // All groups

  private int saveAll(QuorateClient client) throws IOException {
    try (var backup = new BackupDownload(file, output)) {
      boolean isConsistent = saveOneMoment(client, backup);
      var missing = isConsistent ? List.<String>of() : saveInTurn(client, backup);
      printAll(backup.complete(), isConsistent, missing);
      return missing.isEmpty() ? 0 : INCOMPLETE;
    }
  }

  /// @return false if the node cannot do that. Its data may be all that is left of the cluster, so
  ///   they are still worth saving
  private boolean saveOneMoment(QuorateClient client, BackupDownload backup) throws IOException {
    try {
      client.maintenance().backup(backup);
      return true;
    } catch (QuorateException e) {
      if (!e.code().equals("FAILED_PRECONDITION")) {
        throw e;
      }
      var why = Failures.withoutProgram(String.valueOf(e.getMessage()));
      output.note(
          "Warning: each group is saved at another moment. The backup may lack recent writes, and"
              + " may contain parts of transactions. Cause: "
              + why);
      return false;
    }
  }

  /// @return the groups that the node could not reach
  private List<String> saveInTurn(QuorateClient client, BackupDownload backup) throws IOException {
    var missing = new ArrayList<String>();
    save(client, GroupEntry.DEFAULT, backup);
    for (var group : backup.otherGroups()) {
      try {
        save(client, group.name(), backup);
      } catch (QuorateException e) {
        if (e.code().equals("NOT_FOUND")) {
          output.note(
              "The group %s is not saved, because it was deleted meanwhile."
                  .formatted(group.name()));
        } else if (e.code().equals("UNAVAILABLE")) {
          otherGroups(client.inGroup(GroupEntry.DEFAULT)); // fails if the node itself is gone
          missing.add(group.name());
          output.note(
              ("The group %s is not saved, because no replica of it answers. Start its nodes and"
                   + " save again, or take it from an earlier backup with quorate group restore.")
                  .formatted(group.name()));
        } else {
          throw e;
        }
      }
    }
    return missing;
  }

  private static void save(QuorateClient client, String group, BackupDownload backup)
      throws IOException {
    backup.end(group, client.inGroup(group).maintenance().snapshot(backup.begin(group)));
  }

  private void printAll(
      Map<String, BackupDownload.Saved> saved, boolean isConsistent, List<String> missing) {
    var groups = new JsonArray();
    var table = new Table("GROUP", "FILE", "SIZE", "SHA-256");
    saved.forEach((group, each) -> {
      var object = new JsonObject();
      object.addProperty("group", group);
      describe(each.file(), each.snapshot(), object);
      groups.add(object);
      table.row(group, each.file(), Table.bytes(each.snapshot().bytes()), each.snapshot().sha256());
    });
    if (output.isJson()) {
      var object = Json.object("groups", groups, "consistent", isConsistent);
      object.add("missing", Json.array(missing, JsonPrimitive::new));
      output.json(object);
    } else {
      output.table(table);
    }
  }

  // One group

  private void saveOne(QuorateClient client) throws IOException {
    boolean isCurrent = catchUp(client);
    switch (format) {
      case QUORATE -> saveForQuorate(client);
      case ETCD -> saveForEtcd(client);
      case ZOOKEEPER -> saveForZooKeeper(client);
    }
    if (!isCurrent) {
      output.note(
          "Warning: the snapshot may lack recent writes, because the node did not reach a leader."
              + " See quorate status.");
    }
  }

  private void saveForQuorate(QuorateClient client) throws IOException {
    try (var download = new SnapshotDownload(file, output)) {
      var snapshot = client.maintenance().snapshot(download);
      ClusterSnapshot.forceEntry(download.complete());
      print(file, snapshot);
    }
  }

  private void saveForZooKeeper(QuorateClient client) throws IOException {
    try (var download = new ZooKeeperDownload(file, output)) {
      client.maintenance().snapshot(download);
      var saved = download.finish();
      var path = saved.fileIn(file);
      var zxid = "0x" + Long.toHexString(saved.zxid());
      var object =
          Json.object("zxid", zxid, "znodes", saved.znodes(), "ephemerals", saved.ephemerals());
      describe(path, new Snapshot(Files.size(path), saved.sha256(), ""), object);
      output.result(
          object,
          "saved %s znodes to %s, at zxid %s. Ephemeral znodes that were left out: %s"
              .formatted(saved.znodes(), file, zxid, saved.ephemerals()));
      saved.warnings().forEach(warning -> output.note("Warning: " + warning));
    }
  }

  private void saveForEtcd(QuorateClient client) throws IOException {
    try (var part = new PartFile(file, output)) {
      var download = new EtcdDownload(part);
      client.maintenance().snapshot(download);
      var saved = download.finish();
      ClusterSnapshot.forceEntry(part.complete());
      print(file, new Snapshot(saved.bytes(), saved.sha256(), ""));
      if (!saved.hasAuthentication()) {
        output.note(
            "Warning: authentication is off in this file, so etcd will serve every client."
                + (cluster.groupName().equals(GroupEntry.DEFAULT)
                    ? ""
                    : " Only a snapshot of the group default takes over users and"
                        + " authentication."));
      }
      if (saved.omittedPermissions() > 0) {
        output.note(
            "Permissions in other groups are left out: %s.".formatted(saved.omittedPermissions()));
      }
    }
  }

  /// After a linearizable read of any key, the node has all writes that were acknowledged before.
  private static boolean catchUp(QuorateClient client) {
    try {
      client.get("\0");
      return true;
    } catch (QuorateException e) {
      return false;
    }
  }

  private void print(Path saved, Snapshot snapshot) {
    if (output.isJson()) {
      var object = new JsonObject();
      describe(saved, snapshot, object);
      output.json(object);
    } else {
      output.line(
          "saved %s, %s, SHA-256 %s"
              .formatted(saved, Table.bytes(snapshot.bytes()), snapshot.sha256()));
    }
  }

  private static void describe(Path saved, Snapshot snapshot, JsonObject object) {
    object.addProperty("file", saved.toString());
    object.addProperty("bytes", snapshot.bytes());
    object.addProperty("sha256", snapshot.sha256());
    object.addProperty("version", snapshot.version());
  }
}
