package io.quorate.server;

import io.quorate.node.etcd.EtcdServices;
import io.quorate.node.groups.ServedGroups;
import io.quorate.node.upkeep.AutoCompactor;
import io.quorate.server.config.AutoCompaction;
import io.quorate.server.config.Endpoint;
import io.quorate.server.config.ServerConfig;
import org.jspecify.annotations.Nullable;

/// Translates the flags of a server into the settings of its groups.
final class GroupSettings {
  private GroupSettings() {}

  static ServedGroups.Settings of(ServerConfig config) {
    return new ServedGroups.Settings(
        config.name(),
        config.advertiseClient().stream().map(Endpoint::url).toList(),
        new EtcdServices.Settings(
            Version.QUORATE,
            config.maxRequestBytes(),
            config.maxTxnOps(),
            config.watchProgressNotifyInterval().toNanos(),
            config.quotaBackendBytes(),
            config.maxLearners(),
            config.autoJoin()),
        retention(config.autoCompaction()),
        config.corruptCheckTime().toNanos());
  }

  private static AutoCompactor.@Nullable Retention retention(AutoCompaction compaction) {
    return switch (compaction) {
      case AutoCompaction.Off _ -> null;
      case AutoCompaction.Periodic(var time) -> new AutoCompactor.Retention.Time(time.toNanos());
      case AutoCompaction.Revisions(long count) -> new AutoCompactor.Retention.Revisions(count);
    };
  }
}
