package io.quorate.server.zookeeper;

import io.quorate.api.quorate.GroupStatus;
import io.quorate.server.config.Version;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.metrics.ProcessFacts;
import io.quorate.server.rpc.RpcCounters;
import io.quorate.server.rpc.TreeTraffic;
import io.quorate.services.ServiceWiring;
import io.quorate.services.groups.GroupRegistry;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.zookeeper.TreeService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Answers ZooKeeper's four-letter commands, which probes and monitors use. The commands need no
/// session, so the answers reveal no znode path and nothing about a client. Used on the node loop.
public final class FourLetterWords {
  /// The version that the node reports. Clients choose their features by its first numbers.
  private static final String VERSION = "3.9.6-quorate-" + Version.QUORATE;

  /// The build date, which monitors require after the version. Builds are reproducible, so all
  /// their jars have this date.
  private static final String BUILT = "01/01/2026 00:00 UTC";

  private static final String NOT_SERVING =
      "This ZooKeeper instance is not currently serving requests\n";

  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The state and the counts of a tree that accepts clients.
  ///
  /// @param here the local replica of the tree; empty if this node forwards the connections
  private record Tree(
      Optional<ServedGroup> here, long zxid, long sessions, long znodes, long bytes) {}

  private final ZooKeeperConfig config;
  private final boolean certificatesNameUsers;
  private final Optional<ServiceWiring> groups;
  private final Optional<RemoteTrees> remote;
  private final RpcCounters calls;

  /// Creates the responder for the four-letter commands of one node.
  ///
  /// @param certificatesNameUsers whether `--client-cert-auth` is set
  /// @param groups the services of the node's groups; empty if the node is out of service
  public FourLetterWords(
      ZooKeeperConfig config,
      boolean certificatesNameUsers,
      Optional<ServiceWiring> groups,
      RpcCounters calls) {
    this.certificatesNameUsers = certificatesNameUsers;
    this.config = config;
    this.groups = groups;
    this.calls = calls;
    var names = config.listen().stream().map(ZooKeeperConfig.Url::group).toList();
    this.remote = groups.filter(_ -> !names.isEmpty()).map(all -> new RemoteTrees(all, names));
  }

  /// Starts to poll the state of the trees that have no replica on this node.
  public void start() {
    remote.ifPresent(RemoteTrees::follow);
  }

  String answer(String word, ZooKeeperConfig.Url url) {
    var tree = groups.flatMap(all -> serving(all.registry(), url));
    var traffic = calls.tree(url.group());
    return switch (word) {
      case "ruok" -> "imok";
      case "isro" -> tree.isPresent() ? "rw" : "null";
      case "envi" -> "Environment:\nzookeeper.version=%s\n".formatted(VERSION);
      case "srvr" -> tree.map(each -> summary(each, traffic, "")).orElse(NOT_SERVING);
      case "stat" -> tree.map(each -> summary(each, traffic, "Clients:\n\n")).orElse(NOT_SERVING);
      case "mntr" -> tree.map(each -> figures(each, traffic)).orElse(NOT_SERVING);
      case "conf" -> tree.isPresent() ? settings(url) : NOT_SERVING;
      default -> word + " is not executed because it is not in the whitelist.\n";
    };
  }

  /// Returns a warning for each ZooKeeper port that refuses all clients. The warnings name no
  /// group, because every user may read them.
  public List<String> warnings() {
    var lines = new ArrayList<String>();
    for (var url : config.listen()) {
      groups
          .map(ServiceWiring::registry)
          .flatMap(registry -> refusal(registry, url))
          .ifPresent(why ->
              lines.add(
                  "the port %s refuses ZooKeeper's clients: %s"
                      .formatted(url.endpoint().port(), why)));
    }
    return lines;
  }

  private Optional<String> refusal(GroupRegistry registry, ZooKeeperConfig.Url url) {
    if (url.isShared()) {
      return registry.ofDefault().store().policy().isEnabled()
          ? Optional.empty()
          : Optional.of(
              "its URL names no group, and there are no tenants while authentication is off");
    }
    var number = registry.numberOf(url.group());
    var here = registry.named(url.group());
    if (number.isEmpty()) {
      return Optional.of("create the group that its URL names");
    } else if (here != null && !here.mayBeTree()) {
      return Optional.of("its group has other keys: delete the group, and create it again");
    } else if (here != null && here.store().alarms().isCorrupt()) {
      return Optional.of("its group has the alarm CORRUPT");
    }
    var policy = registry.ofDefault().store().policy();
    boolean admitsSome =
        (certificatesNameUsers && url.endpoint().isTls())
            || TreeService.admits(policy, url.user().orElse(null), url.group(), number.getAsInt());
    return admitsSome
        ? Optional.empty()
        : Optional.of(
            "authentication is on, so its URL needs ?user=NAME, with a user who may read and write"
                + " all keys of the group");
  }

  /// Returns the tree behind a ZooKeeper port, or nothing if its group does not accept clients
  /// through that port.
  private Optional<Tree> serving(GroupRegistry registry, ZooKeeperConfig.Url url) {
    if (refusal(registry, url).isPresent() || registry.ofDefault().node().outOfService() != null) {
      return Optional.empty();
    }
    int number = registry.numberOf(url.group()).orElseThrow();
    if (registry.isElsewhere(number)) {
      return remote.flatMap(trees -> trees.serving(number)).map(FourLetterWords::treeOf);
    }
    return Optional.ofNullable(registry.named(url.group()))
        .filter(here -> here.group().leadership().leader() != null)
        .filter(here -> here.group().fitness().refusal() == null)
        // A four-letter command has no user from which to choose a tenant's group. So a port that
        // the trees of several tenants share shows only the node itself, with its role in the group
        // `default`.
        .map(here -> url.isShared() ? new Tree(Optional.of(here), 0, 0, 0, 0) : treeOf(here));
  }

  private static Tree treeOf(ServedGroup here) {
    var store = here.store();
    return new Tree(
        Optional.of(here),
        store.revision(),
        store.leases().ttls().size(),
        here.treeCounts().znodes(),
        store.disk().bytesInUse());
  }

  private static Tree treeOf(GroupStatus elsewhere) {
    var counts = elsewhere.getTree();
    return new Tree(
        Optional.empty(),
        elsewhere.getRevision(),
        counts.getSessions(),
        counts.getZnodes(),
        elsewhere.getSizeInUse());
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

  /// The answer to `srvr` and `stat`. Monitors read its lines by their position.
  private static String summary(Tree tree, TreeTraffic traffic, String clients) {
    var latency = traffic.latency();
    return "Zookeeper version: %s, built on %s\n".formatted(VERSION, BUILT)
        + clients
        + text(
            List.of(
                "Latency min/avg/max: %s/%s/%s"
                    .formatted(
                        latency.minNanos() / NANOS_PER_MILLI,
                        meanMillis(latency),
                        Math.ceilDiv(latency.maxNanos(), NANOS_PER_MILLI)),
                "Received: " + traffic.received(),
                "Sent: " + traffic.sent(),
                "Connections: " + traffic.connections(),
                "Outstanding: " + traffic.outstanding(),
                "Zxid: 0x" + Long.toHexString(tree.zxid),
                "Mode: " + mode(tree.here),
                "Node count: " + tree.znodes));
  }

  private static String meanMillis(TreeTraffic.Latency latency) {
    return String.format(Locale.ROOT, "%.4f", (double) latency.meanNanos() / NANOS_PER_MILLI);
  }

  private static String figures(Tree tree, TreeTraffic traffic) {
    var latency = traffic.latency();
    var lines =
        new ArrayList<>(
            List.of(
                "zk_version\t" + VERSION,
                "zk_server_state\t" + mode(tree.here),
                "zk_num_alive_connections\t" + traffic.connections(),
                "zk_global_sessions\t" + tree.sessions,
                "zk_znode_count\t" + tree.znodes,
                "zk_approximate_data_size\t" + tree.bytes,
                "zk_open_file_descriptor_count\t" + ProcessFacts.openFiles(),
                "zk_max_file_descriptor_count\t" + ProcessFacts.maxOpenFiles(),
                "zk_min_latency\t" + latency.minNanos() / NANOS_PER_MILLI,
                "zk_avg_latency\t" + meanMillis(latency),
                "zk_max_latency\t" + Math.ceilDiv(latency.maxNanos(), NANOS_PER_MILLI),
                "zk_packets_received\t" + traffic.received(),
                "zk_packets_sent\t" + traffic.sent(),
                "zk_outstanding_requests\t" + traffic.outstanding()));
    tree.here.ifPresent(here -> {
      lines.add("zk_ephemerals_count\t" + here.treeCounts().ephemerals());
      lines.add("zk_watch_count\t" + here.treeCounts().watches());
      if (mode(tree.here).equals("leader")) {
        var replica = here.group().replica();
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
