package io.quorate.server;

import static java.util.stream.Collectors.toSet;

import io.quorate.server.config.AutoCompaction;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.SaslConfig;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.Version;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.services.ServiceWiring;
import io.quorate.services.calls.TreeGuard;
import io.quorate.services.etcd.EtcdServices;
import io.quorate.services.placement.PlacerTask;
import io.quorate.services.rpc.SlowCalls;
import io.quorate.services.zookeeper.TreeService;
import io.quorate.store.cluster.directory.Retention;
import io.quorate.store.zookeeper.TreeRead;
import java.util.TreeSet;

/// Translates the flags of a server into the settings of its groups.
final class GroupSettings {
  private GroupSettings() {}

  static ServiceWiring.Settings of(ServerConfig config) {
    return new ServiceWiring.Settings(
        config.name(),
        config.urls().advertiseClient().stream().map(Endpoint::url).toList(),
        new EtcdServices.Settings(
            Version.QUORATE,
            config.calls().maxRequestBytes(),
            config.calls().maxTxnOps(),
            config.calls().watchProgressNotifyInterval().toNanos(),
            config.storage().quotaBackendBytes(),
            config.cluster().maxLearners(),
            new EtcdServices.PeerRules(
                config.cluster().autoJoin(),
                config.verifiesPeers() || config.cluster().autoJoinUnverified(),
                config.tls().client().trusted().isPresent(),
                config.urls().hasOnlyTlsForPeers())),
        retention(config.storage().autoCompaction()),
        config.storage().corruptCheckTime().toNanos(),
        new PlacerTask.Settings(
            config.cluster().zone(),
            config.cluster().replaceDeadAfter().toNanos(),
            config.cluster().serveWithoutDefault()),
        new TreeService.Settings(
            (int) config.zooKeeper().maxSessionTimeout().toMillis(),
            config.zooKeeper().superDigest(),
            config.zooKeeper().sweepInterval().toNanos(),
            Math.max(config.zooKeeper().maxRequestBytes(), TreeRead.USUAL_CLIENT_BYTES)),
        treeGuard(config),
        new SlowCalls.Thresholds(
            config.monitoring().slowCall().toNanos(), config.monitoring().slowApply().toNanos()));
  }

  private static TreeGuard.Settings treeGuard(ServerConfig config) {
    var trees = config.zooKeeper();
    boolean needsSasl = trees.sasl().filter(SaslConfig::isRequired).isPresent();
    boolean checksCertificates = config.tls().client().trusted().isPresent();
    var served =
        trees.listen().stream()
            .filter(url -> !url.isShared())
            .map(ZooKeeperConfig.Url::group)
            .collect(toSet());
    var withLogin = new TreeSet<>(served);
    trees.listen().stream()
        .filter(url -> !needsSasl && !(checksCertificates && url.endpoint().isTls()))
        .forEach(url -> withLogin.remove(url.group()));
    return new TreeGuard.Settings(!trees.allowsAclBypass(), served, withLogin);
  }

  private static Retention retention(AutoCompaction compaction) {
    return switch (compaction) {
      case AutoCompaction.Auto _ -> Retention.OF_NODE;
      case AutoCompaction.Off _ -> Retention.EVERYTHING;
      case AutoCompaction.Periodic(var time) -> new Retention.Time(time.toNanos());
      case AutoCompaction.Revisions(long count) -> new Retention.Revisions(count);
    };
  }
}
