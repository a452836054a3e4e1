package io.quorate.cli.admin;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Json;
import io.quorate.client.GroupRestore;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.SnapshotFile;
import io.quorate.store.directory.GroupEntry;
import io.quorate.store.snapshot.PartWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate group restore NAME FILE`.
@Command(
    name = "restore",
    description = {
      "Creates a group from a snapshot while the cluster runs.",
      "FILE is a snapshot of Quorate or of etcd 3.4 to 3.7. Keys, their history and leases are"
          + " restored. Users and roles are not.",
      "The group appears when it is complete. A restore that fails or is interrupted leaves nothing"
          + " behind, and replaces nothing."
    },
    exitCodeList = {
      "0:restored",
      "1:failed, or the group exists already",
      "2:wrong usage, or the file is not usable"
    })
final class GroupRestoreCommand extends ClusterCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the new group.")
  String name = "";

  @Mixin SnapshotOptions source = new SnapshotOptions();

  @Option(
      names = "--protocol",
      paramLabel = "PROTOCOL",
      completionCandidates = ProtocolNames.class,
      description = "One of ${COMPLETION-CANDIDATES} (default: that of the group default).")
  String protocol = "";

  @Option(
      names = "--replace",
      description =
          "Delete a group with this name when the new one is complete. The new one keeps its"
              + " protocol, owner, replicas and limits, unless options name others.")
  boolean replaces;

  @Mixin GroupSettingOptions settings = new GroupSettingOptions();
  @Mixin RevisionOptions revisions = new RevisionOptions();

  @Override
  public Integer call() {
    GroupCommand.requireName(name);
    if (name.equals(GroupEntry.DEFAULT)) {
      throw new UsageException(
          "the group default holds the users and members: restore into another group, or create a"
              + " new cluster with quorate snapshot restore");
    }
    revisions.check();
    var chosen = protocol.isBlank() ? "" : ProtocolNames.parse(protocol);
    var options = settings.parse();
    var file = source.singleFile(output);
    var checked = file.check();
    checked.requireRoomFor(revisions.bump);
    try (var client = cluster.connectToAllGroups()) {
      boolean exists = client.groups().list().stream().anyMatch(each -> each.name().equals(name));
      if (replaces && !exists) {
        output.note("There is no group %s to replace, so a new one is created.".formatted(name));
      } else if (exists && !replaces) {
        output.note("To replace the group %s with the snapshot, add --replace.".formatted(name));
      }
      long revision =
          upload(file, checked, client.groups().beginRestore(name, chosen, options, replaces));
      output.result(
          Json.object("group", name, "revision", revision),
          "restored group %s at revision %s".formatted(name, revision));
      settings.explain(client, name, output);
      return 0;
    }
  }

  /// @return the revision of the group
  private long upload(SnapshotFile file, SnapshotFile.Status checked, GroupRestore restore) {
    try {
      var parts =
          new PartWriter(PartWriter.Size.DEFAULT, part -> restore.send(part.asByteBuffer()));
      file.readInto(parts, checked);
      long revision =
          parts.finish(checked.summary().head(), revisions.bump, revisions.markCompacted);
      restore.finish();
      return revision;
    } catch (UsageException | QuorateException e) {
      cancel(restore);
      throw e;
    }
  }

  private void cancel(GroupRestore restore) {
    try {
      restore.cancel();
    } catch (QuorateException e) {
      output.note("the cluster will delete the unfinished group by itself");
    }
  }
}
