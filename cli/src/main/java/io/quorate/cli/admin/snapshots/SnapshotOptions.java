package io.quorate.cli.admin.snapshots;

import io.quorate.base.Risk;
import io.quorate.cli.options.AcceptOption;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Output;
import io.quorate.client.QuorateClient;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.Progress;
import io.quorate.server.restore.SnapshotFile;
import io.quorate.server.restore.zookeeper.ZooKeeperData;
import io.quorate.store.state.snapshot.Protection;
import io.quorate.store.state.snapshot.SnapshotFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments of the commands that read a snapshot.
public final class SnapshotOptions {
  @Parameters(index = "+", paramLabel = "FILE")
  public Path file = Path.of("");

  @Option(
      names = "--skip-hash-check",
      description =
          "Do not verify the SHA-256 of a file of etcd. A copy of member/snap/db has none.")
  boolean skipHashCheck;

  /// Returns the snapshot that the arguments name.
  ///
  /// @param output shows the progress on stderr
  ClusterSnapshot snapshot(Output output) {
    return new ClusterSnapshot(file, skipHashCheck, progressOn(output));
  }

  /// Returns the named snapshot file, for a command that takes a single file and no directory.
  public SnapshotFile singleFile(Output output) {
    if (Files.isDirectory(file)) {
      throw new UsageException(
          "\"%s\" is a directory: name the file of one group, or the dataDir of a ZooKeeper"
              .formatted(file));
    }
    return new SnapshotFile(file, skipHashCheck, progressOn(output));
  }

  /// Requires the operator to accept the risk if the restored keys would be less protected than
  /// they were. That can happen because a restored group gets neither the users in the file nor the
  /// TLS settings of its old nodes. The loss of users counts as a risk only for a file of etcd,
  /// because the users in a file of Quorate are usually this cluster's own.
  ///
  /// @param importsUsers whether the group gets the users of etcd after all
  public void checkProtection(
      SnapshotFormat.Head head,
      boolean importsUsers,
      ClusterOptions cluster,
      QuorateClient client,
      AcceptOption accepted,
      Output output) {
    var users = singleFile(output).users();
    boolean neededLogin = users.isEnabled() || head.protection() == Protection.LOGIN;
    if (neededLogin && !client.auth().status().enabled()) {
      accepted.require(
          Risk.OPEN_ACCESS,
          "authentication was on where the snapshot was saved, but is off in this cluster, so every"
              + " client can use all keys",
          output);
    } else if (head.protection() == Protection.CERTIFICATE
        && !client.auth().status().enabled()
        && cluster.admitsClientsWithoutCertificate()) {
      accepted.require(
          Risk.OPEN_ACCESS,
          "clients needed a certificate where the snapshot was saved, but this cluster demands"
              + " neither a certificate nor a login, so every client can use all keys",
          output);
    } else if (head.cluster() == 0 && !users.users().isEmpty() && !importsUsers) {
      accepted.require(
          Risk.OTHER_USERS,
          "the users and roles of etcd are not restored, unless the group has an owner and you add"
              + " --with-users",
          output);
    }
  }

  /// Reads the data of ZooKeeper that the arguments name.
  ///
  /// @param logs ZooKeeper's `dataLogDir`; null if it is the same directory as the `dataDir`
  public ZooKeeperData zooKeeperData(@Nullable Path logs, Output output) {
    try {
      return new ZooKeeperData(
          file, logs == null || logs.toString().isBlank() ? null : logs, progressOn(output));
    } catch (OutOfMemoryError e) {
      throw new UsageException(
          "the znodes do not fit into memory: set QUORATE_JAVA_OPTS=-Xmx… to at least ZooKeeper's"
              + " heap");
    }
  }

  private static Progress progressOn(Output output) {
    return (step, done, total) ->
        output.progress(() ->
            "%s: %s %%"
                .formatted(
                    step.name().toLowerCase(Locale.ROOT),
                    Math.min(100, 100 * done / Math.max(1, total))));
  }
}
