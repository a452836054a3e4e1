package io.quorate.cli.admin.snapshots;

import io.quorate.base.Risk;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.BaseCommand;
import io.quorate.cli.output.Output;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.Restore;
import io.quorate.store.state.snapshot.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `quorate snapshot restore FILE`, which creates the data directory of a member of a
/// new cluster. It takes etcdutl's flags.
@Command(
    name = "restore",
    description = {
      "Creates the data directory of a member of a new cluster from a snapshot.",
      "FILE is a snapshot of Quorate or of etcd 3.4 to 3.7, or a directory that quorate snapshot"
          + " save --all-groups has written.",
      "Run it for each member, with the same snapshot. Only --name, --data-dir and"
          + " --initial-advertise-peer-urls differ. Then start quorate server with the"
          + " same --name and --data-dir, and with the member's URLs and other usual flags.",
      "Keys, their history, leases, users and roles are restored. Members, alarms and tokens are"
          + " not."
    },
    exitCodeList = {
      "0:the directory was created",
      "2:it was not; stderr says why",
      "3:it was created without a group whose file is not usable"
    })
final class SnapshotRestoreCommand extends BaseCommand {
  @Mixin Output output = new Output();

  @Mixin SnapshotOptions source = new SnapshotOptions();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Name of this member (default: ${DEFAULT-VALUE}).")
  String name = "default";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Directory to create (default: NAME.quorate).")
  String dataDir = "";

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL,…",
      description = "All members of the new cluster.")
  String cluster = "";

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TEXT",
      description = "Distinguishes the new cluster from others (default: ${DEFAULT-VALUE}).")
  String token = "etcd-cluster";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URLS",
      description = "Peer URLs of this member.")
  String peerUrls = "";

  @Mixin RevisionOptions revisions = new RevisionOptions();
  @Mixin AcceptOption accepted = new AcceptOption();

  @Override
  public Integer call() {
    revisions.check();
    var snapshot = source.snapshot(output);
    var config = config();
    var found = snapshot.check();
    var first = found.intact().firstEntry().getValue();
    var protection = first.summary().head().protection();
    if (protection == Protection.LOGIN) {
      accepted.require(
          Risk.OPEN_ACCESS,
          "the file has one group, but not the users that protected it, so the new cluster will"
              + " serve every client. Restore a backup of all groups, or use quorate group restore",
          output);
    }
    boolean needsCertificates =
        protection == Protection.CERTIFICATE && !accepted.risks.contains(Risk.OPEN_ACCESS);
    var restored =
        new Restore(config, revisions.bump(), needsCertificates).from(snapshot, found.intact());
    SnapshotStatusCommand.print(
        output,
        snapshot.coversAllGroups(),
        new ClusterSnapshot.Checked(restored, found.unusable()));
    if (!output.isJson()) {
      if (restored.firstEntry().getValue().summary().gap().isOpen()) {
        output.note(
            "The cluster will continue at a revision from the clock, so that no fencing token"
                + " repeats. --bump-revision 0 would keep the revisions.");
      }
      output.note(
          "Restored the member %s to %s. Start quorate server with this name and this --data-dir."
              .formatted(name, config.dataDir()));
    }
    if (found.unusable().isEmpty()) {
      return 0;
    }
    output.note(
        "All members must leave out the same groups. If another host has an intact file, copy it"
            + " here, delete the data directory, and restore again. Otherwise add the group from an"
            + " earlier backup with quorate group restore.");
    return SnapshotStatusCommand.INCOMPLETE;
  }

  private ServerConfig config() {
    var flags = new ArrayList<>(List.of("--name", name, "--initial-cluster-token", token));
    add(flags, "--data-dir", dataDir);
    add(flags, "--initial-cluster", cluster);
    add(flags, "--initial-advertise-peer-urls", peerUrls);
    return ServerConfig.parse(flags, Map.of());
  }

  private static void add(List<String> flags, String flag, String value) {
    if (!value.isEmpty()) {
      flags.add(flag);
      flags.add(value);
    }
  }
}
