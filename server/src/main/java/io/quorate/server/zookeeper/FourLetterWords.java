package io.quorate.server.zookeeper;

import io.quorate.server.config.Version;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.services.ServiceWiring;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.zookeeper.TreeService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Answers ZooKeeper's commands of four letters, which probes and monitors use. They need no
/// session, so they name no path and no client. Used on the node loop.
public final class FourLetterWords {
  /// Clients choose their features by the first numbers.
  private static final String VERSION = "3.9.6-quorate-" + Version.QUORATE;

  private static final String NOT_SERVING =
      "This ZooKeeper instance is not currently serving requests\n";

  private final ZooKeeperConfig config;
  private final Optional<ServiceWiring> groups;

  /// @param groups empty if the node is out of service
  public FourLetterWords(ZooKeeperConfig config, Optional<ServiceWiring> groups) {
    this.config = config;
    this.groups = groups;
  }

  String answer(String word, ZooKeeperConfig.Url url) {
    var registry = groups.map(ServiceWiring::registry).filter(each -> serves(each, url.group()));
    var here = registry.map(each -> each.named(url.group()));
    return switch (word) {
      case "ruok" -> "imok";
      case "isro" -> registry.isPresent() ? "rw" : "null";
      case "envi" -> "Environment:\nzookeeper.version=%s\n".formatted(VERSION);
      case "srvr", "stat" -> registry.isPresent() ? summary(here) : NOT_SERVING;
      case "mntr" -> registry.isPresent() ? figures(here) : NOT_SERVING;
      case "conf" -> registry.isPresent() ? settings(url) : NOT_SERVING;
      default -> word + " is not executed because it is not in the whitelist.\n";
    };
  }

  /// A line for each port that refuses all clients. Every user may read them, so they name no
  /// group.
  public List<String> warnings() {
    var lines = new ArrayList<String>();
    for (var url : config.listen()) {
      groups
          .map(ServiceWiring::registry)
          .flatMap(registry -> refusal(registry, url.group()))
          .ifPresent(why ->
              lines.add(
                  "the port %s refuses ZooKeeper's clients: %s"
                      .formatted(url.endpoint().port(), why)));
    }
    return lines;
  }

  private static Optional<String> refusal(GroupRegistry registry, String group) {
    var here = registry.named(group);
    if (registry.numberOf(group).isEmpty()) {
      return Optional.of("create the group that its URL names");
    }
    return here == null || here.mayBeTree()
        ? Optional.empty()
        : Optional.of("its group has other keys: delete the group, and create it again");
  }

  /// A node without the replica forwards its connections.
  private static boolean serves(GroupRegistry registry, String group) {
    var number = registry.numberOf(group);
    var here = registry.named(group);
    if (number.isEmpty() || registry.ofDefault().node().outOfService() != null) {
      return false;
    }
    return here == null
        ? registry.isElsewhere(number.getAsInt())
        : here.mayBeTree()
            && here.group().leadership().leader() != null
            && here.group().fitness().refusal() == null;
  }

  private static String mode(Optional<ServedGroup> here) {
    var group = here.map(ServedGroup::group).orElse(null);
    if (group == null || !group.replica().voters().contains(group.replica().id())) {
      return "observer";
    } else if (group.replica().era().members().size() == 1) {
      return "standalone";
    }
    return group.isLeader() ? "leader" : "follower";
  }

  private static String summary(Optional<ServedGroup> here) {
    var lines = new ArrayList<>(List.of("Zookeeper version: " + VERSION));
    here.ifPresent(tree -> {
      lines.add("Connections: " + tree.treeCounts().connections());
      lines.add("Zxid: 0x" + Long.toHexString(tree.store().revision()));
    });
    lines.add("Mode: " + mode(here));
    here.ifPresent(tree -> lines.add("Node count: " + tree.treeCounts().znodes()));
    return text(lines);
  }

  private static String figures(Optional<ServedGroup> here) {
    var lines =
        new ArrayList<>(List.of("zk_version\t" + VERSION, "zk_server_state\t" + mode(here)));
    here.ifPresent(tree -> {
      lines.add("zk_num_alive_connections\t" + tree.treeCounts().connections());
      lines.add("zk_global_sessions\t" + tree.store().leases().ttls().size());
      lines.add("zk_znode_count\t" + tree.treeCounts().znodes());
      lines.add("zk_watch_count\t" + tree.treeCounts().watches());
      if (mode(here).equals("leader")) {
        var replica = tree.group().replica();
        long up =
            replica.voters().stream()
                .filter(each -> !each.equals(replica.id()) && !replica.isDown(each))
                .count();
        lines.add("zk_synced_followers\t" + up);
      }
    });
    return text(lines);
  }

  private String settings(ZooKeeperConfig.Url url) {
    return text(
        List.of(
            (url.endpoint().isTls() ? "secureClientPort=" : "clientPort=") + url.endpoint().port(),
            "minSessionTimeout=" + TreeService.Settings.MIN_TIMEOUT_MILLIS,
            "maxSessionTimeout=" + config.maxSessionTimeout().toMillis()));
  }

  private static String text(List<String> lines) {
    return String.join("\n", lines) + "\n";
  }
}
