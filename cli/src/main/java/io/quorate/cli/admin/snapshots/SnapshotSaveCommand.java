package io.quorate.cli.admin.snapshots;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.base.Risk;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Snapshot;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.zookeeper.ZooKeeperExport;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "save",
    description = {
      "Saves a snapshot with all acknowledged writes to a file. It takes the first of --endpoints"
          + " that reaches a leader.",
      "The snapshot contains one group. With --all-groups, FILE is a new directory that gets a"
          + " snapshot of each group. They all show the same moment; writes pause briefly for it.",
      "With --format etcd, FILE is for etcdutl snapshot restore. It has the keys, history and"
          + " leases of one group, and the users and roles that may use it.",
      "With --format zookeeper, FILE is a new directory from which ZooKeeper 3.9 starts. It has the"
          + " znodes and ACLs of the tree that --group names, without sessions and ephemerals.",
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

  @Option(
      names = "--allow-stale",
      description =
          "If no endpoint reaches a leader, save what the first one has, as after the loss of a"
              + " quorum. It may lack acknowledged writes, and contain parts of transactions.")
  boolean allowStale;

  @Mixin AcceptOption accepted = new AcceptOption();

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
      var endpoints = IntStream.range(0, all.addresses().size()).mapToObj(all::only).toList();
      return allGroups ? saveAll(endpoints) : saveOne(SnapshotSource.firstOf(endpoints));
    }
  }

  private void checkName(boolean isDirectory) {
    // The name is checked as the user typed it, because parsing it as a path removes a trailing
    // slash.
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

  /// Fails unless the operator accepts a snapshot that may be stale.
  private void acceptStale(QuorateException cause) throws IOException {
    var risk =
        allGroups
            ? "may lack recent writes, and may contain parts of transactions"
            : "may lack recent writes";
    var why = Failures.withoutProgram(String.valueOf(cause.getMessage()));
    if (!allowStale) {
      throw new IOException(
          ("the snapshot was not saved, because it %s. Cause: %s. See quorate status. To save the"
                  + " data of a survivor, add --allow-stale")
              .formatted(risk, why));
    }
    output.note("Warning: the snapshot %s. Cause: %s".formatted(risk, why));
  }

  // The methods below save all groups into a directory.

  private int saveAll(List<QuorateClient> endpoints) throws IOException {
    var source = SnapshotSource.firstOf(endpoints);
    try (var backup = new BackupDownload(file, output)) {
      var doubt = saveOneMoment(source, endpoints, backup);
      var missing = List.<String>of();
      if (doubt != null) {
        acceptStale(doubt);
        missing = saveInTurn(source.client(), backup);
      }
      printAll(backup.complete(), doubt == null, missing);
      return missing.isEmpty() ? 0 : INCOMPLETE;
    }
  }

  /// Saves all groups as of one common moment. It tries the source, and then the later endpoints,
  /// because a node may reach only some leaders.
  ///
  /// @return null if all groups are saved; otherwise why the source has found no common moment
  private static @Nullable QuorateException saveOneMoment(
      SnapshotSource source, List<QuorateClient> endpoints, BackupDownload backup)
      throws IOException {
    QuorateException doubt = null;
    int first = endpoints.indexOf(source.client());
    for (var client : endpoints.subList(first, endpoints.size())) {
      try {
        if (doubt == null || SnapshotSource.answers(client)) {
          client.maintenance().backup(backup);
          return null;
        }
      } catch (QuorateException e) {
        if (!e.code().equals("FAILED_PRECONDITION")) {
          throw e;
        }
        doubt = e;
      }
    }
    return doubt;
  }

  /// Saves the groups sequentially, without a common moment.
  ///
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
          // this call fails if the node itself is gone, and not just the group
          SnapshotSource.otherGroups(client);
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

  // The methods below save a single group.

  private int saveOne(SnapshotSource source) throws IOException {
    if (source.doubt() != null) {
      acceptStale(source.doubt());
    }
    int others = cluster.coversAll() ? SnapshotSource.otherGroups(source.client()) : 0;
    boolean isWhole = others <= 0 || source.isUrlOfGroup();
    switch (format) {
      case QUORATE -> saveForQuorate(source);
      case ETCD -> saveForEtcd(source);
      case ZOOKEEPER -> saveForZooKeeper(source);
    }
    if (!isWhole) {
      output.note(
          ("This snapshot contains only the group default, and not the other %s. To save all, use"
                  + " %s. If you want only this group, add --group default.")
              .formatted(
                  others == 1 ? "group" : others + " groups",
                  format == Format.ETCD ? "--group for each" : "--all-groups"));
    }
    return isWhole ? 0 : INCOMPLETE;
  }

  private void saveForQuorate(SnapshotSource source) throws IOException {
    try (var download = new SnapshotDownload(file, output)) {
      var snapshot = source.download(download);
      ClusterSnapshot.forceEntry(download.complete());
      print(file, snapshot);
    }
  }

  private void saveForZooKeeper(SnapshotSource source) throws IOException {
    try (var download = new ZooKeeperDownload(file, output)) {
      source.download(download);
      var saved = download.finish(result -> checkForZooKeeper(result, source.client()));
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

  private void checkForZooKeeper(ZooKeeperExport.Result saved, QuorateClient client) {
    if (ExportedUsers.areRequired(client)) {
      accepted.require(
          Risk.OPEN_ACCESS,
          "ZooKeeper lacks the users of this cluster, so only the ACLs will protect the znodes",
          output);
    }
    if (!saved.withTtl().isEmpty()) {
      accepted.require(
          Risk.TTL_ZNODES,
          ("%s znodes, such as %s, have a TTL. Start ZooKeeper with"
                  + " -Dzookeeper.extendedTypesEnabled=true, or it deletes them")
              .formatted(saved.withTtl().size(), saved.withTtl().getFirst()),
          output);
    }
  }

  private void saveForEtcd(SnapshotSource source) throws IOException {
    var client = source.client();
    boolean needsUsers = ExportedUsers.areRequired(client);
    try (var part = new PartFile(file, output)) {
      var download = new EtcdDownload(part);
      source.download(download);
      var saved = download.finish(needsUsers ? ExportedUsers.of(source, cluster) : null);
      var open = "authentication is off in this file, so etcd will serve every client";
      if (needsUsers && !saved.hasAuthentication()) {
        var advice = ". To export the users too, use --group at a URL without a group";
        accepted.require(Risk.OPEN_ACCESS, open + advice, output);
      } else if (!saved.hasAuthentication()
          && client.groups().trees().stream()
              .anyMatch(tree -> tree.name().equals(cluster.groupName()))) {
        accepted.require(Risk.OPEN_ACCESS, open + ", whatever the ACLs of the znodes say", output);
      }
      ClusterSnapshot.forceEntry(part.complete());
      print(file, new Snapshot(saved.bytes(), saved.sha256(), ""));
      if (saved.omittedPermissions() > 0) {
        output.note(
            "Permissions in other groups are left out: %s.".formatted(saved.omittedPermissions()));
      }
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
