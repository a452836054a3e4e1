package io.quorate.server;

import io.quorate.base.Risk;
import io.quorate.consensus.Era;
import io.quorate.journal.DiskException;
import io.quorate.journal.Identity;
import io.quorate.node.settings.Protocols;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UsageException;
import io.quorate.server.restore.ClusterSnapshot;
import io.quorate.server.restore.ForcedCluster;
import io.quorate.server.restore.GroupStores;
import io.quorate.server.restore.Restore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks, when a node starts, that its flags fit its data directory and the stored state of the
/// cluster.
final class StartupChecks {
  private static final Logger LOG = LoggerFactory.getLogger(StartupChecks.class);

  private StartupChecks() {}

  /// Checks that the node can get into a cluster. A node without data forms a new cluster with the
  /// members in its flags, or joins them.
  ///
  /// @throws UsageException if it can do neither, or if it would start empty beside etcd's data or
  ///   a backup
  static void requireWayIntoCluster(ServerConfig config) {
    if (Files.exists(config.dataDir().resolve(Identity.FILE))) {
      requireRestoredStore(config.dataDir());
      requireRestoredProtection(config);
      return;
    }
    if (Files.exists(config.dataDir().resolve(Restore.BUILDING))) {
      throw new UsageException(
          "the restore of a snapshot into %s did not finish: run quorate snapshot restore again, or delete the directory"
              .formatted(config.dataDir().toAbsolutePath()));
    }
    if (ClusterSnapshot.isSavedIn(config.dataDir())) {
      throw new UsageException(
          ("%s is a backup, not a data directory, so this node would start empty: run quorate"
                  + " snapshot restore with this backup and a new --data-dir")
              .formatted(config.dataDir().toAbsolutePath()));
    }
    requireNoStores(config.dataDir());
    var ofEtcd = EtcdData.find(config).orElse(null);
    if (ofEtcd != null) {
      throw new UsageException(
          ("%s holds etcd's data, which Quorate cannot open, so this node would start empty. To"
                  + " keep the data, run quorate snapshot restore with a snapshot of etcd and a new"
                  + " --data-dir: see docs/guides/move-from-etcd.md. To start empty, move"
                  + " etcd's data away, or give an empty --data-dir and no --wal-dir")
              .formatted(ofEtcd));
    }
    if (config.cluster().forceNewCluster()) {
      throw new UsageException(
          "--force-new-cluster requires a node with data, and %s has none: check --data-dir, or remove the flag"
              .formatted(config.dataDir().toAbsolutePath()));
    }
    if (config.cluster().existing()) {
      requireAddressToJoin(config);
      return;
    }
    try {
      config.consensus().firstEra().requireMayBegin(config.cluster().members());
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }

  /// Fails if a restored data directory has lost its store. The journal cannot reveal that, because
  /// it does not know the restored data before the first start.
  private static void requireRestoredStore(Path dataDir) {
    if (Files.exists(dataDir.resolve(Restore.RESTORED))
        && !hasFiles(dataDir.resolve(GroupStores.STORE))) {
      throw new UsageException(
          ("%s was restored from a snapshot, but its directory store is missing or empty: put the"
                  + " files back if you have moved them, or else empty the data directory")
              .formatted(dataDir.toAbsolutePath()));
    }
  }

  /// Fails if the data were restored from a cluster that was protected only by client certificates,
  /// and this node does not require such certificates. A snapshot does not contain the flags, so a
  /// restore alone would drop that protection.
  private static void requireRestoredProtection(ServerConfig config) {
    if (Files.exists(config.dataDir().resolve(Restore.NEEDS_CERTIFICATES))
        && config.tls().client().trusted().isEmpty()) {
      throw new UsageException(
          ("%s was restored from a cluster that only client certificates protected, but this node"
                  + " would serve every client: give it https URLs and --trusted-ca-file, or"
                  + " restore the snapshot again with --accept %s")
              .formatted(config.dataDir().toAbsolutePath(), Risk.OPEN_ACCESS));
    }
  }

  /// Fails if the directory has databases, but neither an identity nor a journal. A journal without
  /// an identity is reported later, by the start itself.
  private static void requireNoStores(Path dataDir) {
    if (!hasFiles(dataDir.resolve("journal"))
        && (hasFiles(dataDir.resolve(GroupStores.STORE))
            || hasFiles(dataDir.resolve(GroupStores.GROUPS)))) {
      throw new UsageException(
          ("%s has the databases of a node, but its identity and its journal are missing: put the"
                  + " files back if you have moved them. To start empty, empty the directory")
              .formatted(dataDir.toAbsolutePath()));
    }
  }

  private static boolean hasFiles(Path directory) {
    var names = directory.toFile().list();
    return names != null && names.length > 0;
  }

  private static void requireAddressToJoin(ServerConfig config) {
    if (config.cluster().nodes().size() == 1) {
      throw new UsageException(
          ("--initial-cluster-state=existing requires data or a cluster to join, but %s has no data"
                  + " and --initial-cluster names no other node: check --data-dir, name a running"
                  + " node in --initial-cluster, or start a new cluster with"
                  + " --initial-cluster-state=new")
              .formatted(config.dataDir().toAbsolutePath()));
    }
  }

  /// Compares the flags for protocol and options with the stored era, which is the current period
  /// of fixed members, protocol and options. The flags describe only the first era of a cluster.
  /// They are ignored once that era has ended or a new cluster was forced, because they tend to
  /// stay in deployment manifests.
  ///
  /// A difference from the first era is an error only if this node is its only member. Otherwise
  /// the era may have ended while this node was down.
  ///
  /// @param kept the stored era
  /// @throws DiskException if the flags differ from the first era of a cluster of one node
  static void requireSameOptions(ServerConfig config, Era kept) {
    var protocol = config.consensus().protocol().orElse(kept.protocol());
    var options = config.consensus().options().orElse(kept.options());
    if (protocol.equals(kept.protocol()) && options.equals(kept.options())) {
      warnIfOutdated(kept);
    } else if (kept.number() > 1 || ForcedCluster.isForced(config.dataDir())) {
      LOG.info(
          "ignored the flags for protocol, quorums, leases and reads, which describe a new cluster:"
              + " this one uses {}; quorate protocol switch changes that",
          kept.agreement());
    } else if (kept.members().size() > 1) {
      LOG.warn(
          "ignored the flags for protocol, quorums, leases and reads, which describe a new cluster:"
              + " this one used {} when this node last ran; quorate protocol switch changes that",
          kept.agreement());
    } else if (!protocol.equals(kept.protocol())) {
      throw new DiskException(
          "the cluster in %s uses the protocol %s, not %s: start it with --protocol %s or without the flag; quorate protocol switch changes the protocol of a running cluster"
              .formatted(config.dataDir(), kept.protocol(), protocol, kept.protocol()));
    } else {
      throw new DiskException(
          "the cluster in %s was created with %s, and the flags request \"%s\": start it without flags for quorums, leases and reads; quorate protocol switch changes them in a running cluster"
              .formatted(config.dataDir(), kept.agreement(), options.describe()));
    }
  }

  /// Warns if the stored consensus configuration (the era) has options that an earlier version
  /// allowed, but that are refused for new clusters.
  private static void warnIfOutdated(Era kept) {
    try {
      Protocols.named(kept.protocol()).requireMayBegin(kept);
    } catch (IllegalArgumentException e) {
      LOG.warn("{}; this existing cluster now elects its leader by majority", e.getMessage());
    }
  }
}
