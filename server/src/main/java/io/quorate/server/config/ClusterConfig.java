package io.quorate.server.config;

import io.quorate.node.peers.Members;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The settings for the members of the cluster, and for how this node founds or joins it.
///
/// @param nodes the peer URLs of the initial members by name
/// @param saysMembers whether the members were configured; otherwise a node with data uses the
///   stored ones
/// @param hasInitialCluster whether `--initial-cluster` was given
/// @param token distinguishes clusters whose nodes have the same addresses
/// @param existing whether the cluster exists already, so that a node without data joins it
/// @param autoJoin whether this node adds or replaces a node without data that asks to join
/// @param autoJoinUnverified whether it also does so if the cluster has users but does not verify
///   its peers
/// @param forceNewCluster whether the node makes a new cluster from its own data
public record ClusterConfig(
    Map<String, List<String>> nodes,
    boolean saysMembers,
    boolean hasInitialCluster,
    String token,
    boolean existing,
    boolean autoJoin,
    boolean autoJoinUnverified,
    boolean forceNewCluster,
    int maxLearners,
    String zone,
    Duration replaceDeadAfter,
    boolean serveWithoutDefault) {
  /// Reads the cluster settings from the flags.
  ///
  /// @param hasBegun whether the node has data
  static ClusterConfig of(Flags flags, String name, boolean hasBegun) {
    if (!flags.get(ServerFlags.STRICT_RECONFIG_CHECK)) {
      flags.warn(
          "--strict-reconfig-check=false has no effect here: a change of members that would lose"
              + " the quorum is always refused");
    }
    var advertised = flags.get(ServerFlags.INITIAL_ADVERTISE_PEER_URLS);
    boolean existing = flags.get(ServerFlags.INITIAL_CLUSTER_STATE).equals("existing");
    boolean autoJoin = flags.get(ServerFlags.AUTO_JOIN);
    var initial =
        flags.get(
            ServerFlags.INITIAL_CLUSTER,
            text -> InitialCluster.parse(text, name, advertised, hasBegun, existing || autoJoin));
    if (!hasBegun && flags.isChanged(ServerFlags.INITIAL_CLUSTER)) {
      requireTls(initial, flags.get(ServerFlags.LISTEN_PEER_URLS));
    }
    return new ClusterConfig(
        initial.nodes(),
        flags.isChanged(ServerFlags.INITIAL_CLUSTER)
            || flags.isChanged(ServerFlags.INITIAL_ADVERTISE_PEER_URLS),
        !flags.get(ServerFlags.INITIAL_CLUSTER).isBlank(),
        flags.get(ServerFlags.INITIAL_CLUSTER_TOKEN),
        existing || (autoJoin && initial.omitsSelf()),
        autoJoin,
        flags.get(ServerFlags.AUTO_JOIN_UNVERIFIED),
        flags.get(ServerFlags.FORCE_NEW_CLUSTER),
        flags.get(ServerFlags.MAX_LEARNERS),
        flags.get(ServerFlags.ZONE),
        flags.get(ServerFlags.REPLACE_DEAD_AFTER),
        flags.get(ServerFlags.SERVE_WITHOUT_DEFAULT));
  }

  /// Refuses an http peer URL if this node accepts peers only with TLS. A node dials such a URL in
  /// plain text, and trusts any host that answers there.
  private static void requireTls(InitialCluster initial, List<Endpoint> listen) {
    var plain =
        initial.nodes().values().stream()
            .flatMap(List::stream)
            .filter(url -> url.startsWith("http://"))
            .findFirst();
    if (plain.isPresent() && listen.stream().allMatch(Endpoint::isTls)) {
      throw new UsageException(
          ("this node accepts peers only with TLS, but its cluster has the peer URL %s: use"
                  + " https://, or allow both schemes with an http URL in --listen-peer-urls")
              .formatted(plain.get()));
    }
  }

  /// The initial members.
  public Members members() {
    return Members.of(token, nodes);
  }
}
