package io.quorate.cli.admin.groups;

import io.quorate.api.errors.Failure;
import io.quorate.base.Risk;
import io.quorate.cli.admin.move.adapters.TenantCalls;
import io.quorate.cli.admin.snapshots.RevisionOptions;
import io.quorate.cli.admin.snapshots.SnapshotOptions;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupRestore;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.move.calls.TenantImport;
import io.quorate.move.ports.MoveException;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.zookeeper.LargestZnode;
import io.quorate.server.restore.zookeeper.ZooKeeperData;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.restore.LoadPart;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.state.snapshot.PartWriter;
import io.quorate.store.state.snapshot.SnapshotReader;
import io.quorate.store.storage.mvcc.RevisionFloor;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command `quorate group restore NAME FILE`, which creates a group from a snapshot while the
/// cluster runs.
@Command(
    name = "restore",
    description = {
      "Creates a group from a snapshot while the cluster runs.",
      "FILE is a snapshot of Quorate or of etcd 3.4 to 3.7. Keys, their history and leases are"
          + " restored. A tenant that is replaced keeps its current users and roles.",
      "FILE may also be the dataDir of a stopped ZooKeeper leader, or a snapshot of ZooKeeper, such"
          + " as the file of its backup command. The group then is a tree with its znodes and"
          + " ACLs, without sessions and ephemerals.",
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
      description = "One of ${COMPLETION-CANDIDATES} (default: the protocol of the group default).")
  String protocol = "";

  @Option(
      names = "--replace",
      description =
          "Delete a group with this name when the new one is complete. The new one keeps its"
              + " protocol, owner, replicas, local reads and limits, unless options override them.")
  boolean replaces;

  @Option(
      names = "--keep-permissions",
      description =
          "With --replace, grant the cluster's roles their permissions of the old group in the new"
              + " one. Otherwise they lose them.")
  boolean keepsPermissions;

  @Option(
      names = "--with-users",
      description =
          "Add the users, passwords and roles of a snapshot of etcd to the tenant, as NAME@GROUP."
              + " The group needs an owner, and you need the cluster's role root.")
  boolean importsUsers;

  @Option(
      names = "--zookeeper-log-dir",
      paramLabel = "DIR",
      description = "ZooKeeper's dataLogDir, if it differs from its dataDir.")
  @Nullable Path zooKeeperLogs;

  @Mixin GroupSettingOptions settings = new GroupSettingOptions();
  @Mixin AcceptOption accepted = new AcceptOption();
  @Mixin RevisionOptions revisions = new RevisionOptions();

  /// The verified data that the group is restored from.
  ///
  /// @param reader passes the data to the given writer
  /// @param largest the largest znode; null unless the data come from ZooKeeper
  /// @param users the users to import; null if none are to be imported
  private record Content(
      SnapshotReader.Summary summary,
      Consumer<PartWriter> reader,
      @Nullable LargestZnode largest,
      @Nullable TenantImport users,
      boolean isOfEtcd) {}

  @Override
  public Integer call() {
    GroupCommand.requireName(name);
    if (name.equals(GroupEntry.DEFAULT)) {
      throw new UsageException(
          "the group default holds the users and members: restore into another group, or create a"
              + " new cluster with quorate snapshot restore");
    }
    if (keepsPermissions && !replaces) {
      throw new UsageException("--keep-permissions needs --replace");
    }
    revisions.check();
    var chosen = protocol.isBlank() ? "" : ProtocolNames.parse(protocol);
    var options = settings.parse();
    boolean isOfZooKeeper =
        ZooKeeperData.isIn(source.file) || ZooKeeperData.isSnapshot(source.file);
    var content = isOfZooKeeper ? ofZooKeeper() : ofSnapshot();
    if (importsUsers && content.users == null) {
      throw new UsageException(
          "--with-users needs a snapshot of etcd, because the snapshot of a group has no users");
    }
    if (importsUsers && !TenantCalls.mayAdd(cluster)) {
      throw new UsageException(
          "--with-users needs the cluster's role root: log in as such a user, or leave it out");
    }
    try (var client = cluster.connectToAllGroups()) {
      if (!isOfZooKeeper) {
        source.checkProtection(
            content.summary.head(), importsUsers, cluster, client, accepted, output);
      }
      boolean exists = revisionOfOldGroup(client).isPresent();
      if (content.largest != null && !fits(content.largest, client)) {
        output.note(
            "quorate: the znode %s has %s bytes, and does not fit into a request: start all nodes with --max-request-bytes %s or more, or make it smaller in ZooKeeper"
                .formatted(
                    content.largest.path(),
                    content.largest.bytes(),
                    content.largest.requestBytes()));
        return Failures.EXIT_CODE;
      }
      if (replaces && !exists) {
        output.note(
            "Found no group %s to replace, so it will be created, if you may.".formatted(name));
      } else if (exists && !replaces) {
        output.note("To replace the group %s with the snapshot, add --replace.".formatted(name));
      }
      if (content.users != null) {
        checkUsers(content.users, client, replaces && exists);
      }
      var permissions = replaces && exists ? new RolePermissions(client, name) : null;
      var complete = content.isOfEtcd ? options.fitHistory(false) : options;
      long revision =
          upload(content, client, client.groups().beginRestore(name, chosen, complete, replaces));
      output.result(
          Json.object("group", name, "revision", revision),
          "restored group %s at revision %s".formatted(name, revision));
      if (permissions != null && !permissions.lost().isEmpty()) {
        keepOrReport(permissions);
      }
      settings.explain(client, name, output);
      if (replaces && exists) {
        settings.listInherited(cluster, name, output);
      }
      return content.users == null ? 0 : addUsers(content.users);
    }
  }

  /// Checks that the users can be imported. This runs before the upload, so that a failure leaves
  /// nothing behind.
  private void checkUsers(TenantImport users, QuorateClient client, boolean replacesGroup) {
    var tenant =
        replacesGroup
            ? new TenantCalls(cluster, name).read()
            : new TenantUsers(name, null, List.of(), List.of());
    boolean keepsOwner =
        replacesGroup
            && client.groups().listUsage().stream()
                .anyMatch(each -> each.status().name().equals(name) && !each.owner().isEmpty());
    if (settings.owner == null ? !keepsOwner : settings.owner.isEmpty()) {
      throw new UsageException(
          "--with-users needs --owner, because only a tenant has users of its own");
    }
    users.check(tenant, true, client.auth().users(), client.auth().roles());
  }

  /// Imports the users and roles of the snapshot into the restored group.
  ///
  /// @return the exit code
  private int addUsers(TenantImport users) {
    List<String> refused;
    try {
      refused = new TenantCalls(cluster, name).add(users);
    } catch (MoveException e) {
      output.note(
          "The group is restored, but lacks some users. Repeat the command with --replace.");
      throw e;
    }
    output.note(
        "Users imported: %s. Roles imported: %s. The users log in as NAME@%s."
            .formatted(users.users().size(), users.roles().size(), name));
    if (refused.isEmpty()) {
      return 0;
    }
    output.note(
        "quorate: the passwords of these users have too high a bcrypt cost, and were not imported: %s. Set them with quorate user passwd."
            .formatted(Text.cell(ByteSequence.of(String.join(", ", refused)))));
    return Failures.EXIT_CODE;
  }

  private void keepOrReport(RolePermissions permissions) {
    var roles = Text.cell(ByteSequence.of(String.join(", ", permissions.roles())));
    var loss =
        "These roles have lost their permissions in the group %s: %s. Grant them again with quorate role grant-permission --group %s."
            .formatted(name, roles, name);
    if (!keepsPermissions) {
      output.note(loss);
      return;
    }
    try {
      permissions.grantAgain();
      output.note("These roles have their permissions again: %s.".formatted(roles));
    } catch (QuorateException e) {
      output.note(loss);
      throw e;
    }
  }

  private Content ofSnapshot() {
    if (zooKeeperLogs != null) {
      throw new UsageException(
          "--zookeeper-log-dir needs ZooKeeper's dataDir, but %s has no version-2"
              .formatted(source.file));
    }
    var file = source.singleFile(output);
    var checked = file.check();
    return new Content(
        checked.summary(),
        parts -> file.readInto(parts, checked),
        null,
        importsUsers && checked.isOfEtcd() ? TenantImport.of(file.users(), name) : null,
        checked.isOfEtcd());
  }

  private Content ofZooKeeper() {
    var data = source.zooKeeperData(zooKeeperLogs, output);
    data.losses().forEach(loss -> accepted.require(Risk.MISSING_WRITES, loss, output));
    data.warnings().forEach(output::note);
    output.note(
        "Read %s znodes up to zxid 0x%s. Ephemeral znodes that were left out: %s."
            .formatted(data.znodes(), Long.toHexString(data.lastZxid()), data.ephemerals()));
    return new Content(
        new SnapshotReader.Summary(data.head(), 0, GroupDirectory.EMPTY),
        data::readInto,
        data.largest(),
        null,
        false);
  }

  /// Whether a znode is small enough for one request to the cluster. A node does not report its
  /// limit, so this method tries a read request of the same size.
  private static boolean fits(LargestZnode znode, QuorateClient client) {
    try {
      if (znode.requestBytes() > PartWriter.Size.DEFAULT.bytes()) {
        client.inGroup(GroupEntry.DEFAULT).get("\0".repeat(znode.requestBytes()));
      }
      return true;
    } catch (QuorateException e) {
      // Only a refusal for size matters here. The restore itself reports any other failure.
      return !Failures.is(e, Failure.MESSAGE_TOO_LARGE);
    }
  }

  /// Sends the content of the snapshot to the cluster, and completes the restore.
  ///
  /// @return the revision of the group
  private long upload(Content content, QuorateClient client, GroupRestore restore) {
    try {
      var parts =
          new PartWriter(PartWriter.Size.DEFAULT, part -> restore.sendAhead(part.asByteBuffer()));
      content.reader.accept(parts);
      var end = endOf(content, client, restore);
      parts.finish(end);
      restore.finish();
      return end.revisions().newest();
    } catch (UsageException | QuorateException e) {
      cancel(restore);
      throw e;
    }
  }

  /// Chooses the revisions of the restored group. This runs after the upload, because the old group
  /// may have taken writes meanwhile.
  private LoadPart.End endOf(Content content, QuorateClient client, GroupRestore restore) {
    var found = content.summary.revisions();
    var old = revisionOfOldGroup(client);
    var bump = revisions.bump();
    long highest = Math.max(found.newest(), old.orElse(0L));
    if (bump.isPresent()) {
      var end = LoadPart.End.bumped(found, bump.getAsLong());
      if (highest > end.revisions().newest()) {
        output.note(
            "Warning: the replaced group has reached revision %s, so with this --bump-revision its fencing tokens repeat."
                .formatted(highest));
      }
      return end;
    }
    long now = restore.clusterTime().toEpochMilli();
    RevisionFloor.warning(highest, now).ifPresent(text -> output.note("Warning: " + text + "."));
    return LoadPart.End.atFloor(found, highest, now);
  }

  /// Returns the revision of the existing group with the requested name, or nothing if there is no
  /// such group.
  private Optional<Long> revisionOfOldGroup(QuorateClient client) {
    return client.groups().list().stream()
        .filter(each -> each.name().equals(name))
        .map(each -> each.revision())
        .findAny();
  }

  private void cancel(GroupRestore restore) {
    try {
      restore.cancel();
    } catch (QuorateException e) {
      output.note("the cluster will delete the unfinished group by itself");
    }
  }
}
