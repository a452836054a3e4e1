package io.quorate.client;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.api.quorate.ReplicaMove;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The state of the whole cluster, as one node knows it.
///
/// @param withoutQuorum the groups that have too few voters up for a quorum
/// @param lackingReplica the other groups with a voter that is down, or has stopped following
///   because its disk is full, or whose replacement does not vote yet
/// @param busyGroups the groups with calls, the busiest first
/// @param moves the latest moves of replicas, the newest first. A node keeps the moves that it has
///   planned in memory, so they are missing while it is down, and after its restart
public record ClusterSummary(
    List<String> withoutQuorum,
    List<String> lackingReplica,
    List<Node> nodes,
    List<Load> busyGroups,
    List<Move> moves) {

  public ClusterSummary {
    withoutQuorum = List.copyOf(withoutQuorum);
    lackingReplica = List.copyOf(lackingReplica);
    nodes = List.copyOf(nodes);
    busyGroups = List.copyOf(busyGroups);
    moves = List.copyOf(moves);
  }

  /// How full a node's disk is, or how long the node has been down.
  ///
  /// @param diskBytes 0 unless the node is up
  /// @param downFor zero if it is up
  /// @param deadIn the time until the node counts as dead and its replicas move to other nodes;
  ///   zero from then on. Empty if it is up, or if they will not move by themselves
  public record Node(
      long nodeId, long diskBytes, long freeBytes, Duration downFor, Optional<Duration> deadIn) {}

  /// The rate of calls to one busy group.
  ///
  /// @param callsPerSecond the rate at all nodes together, in about the last ten seconds
  public record Load(String group, int callsPerSecond) {}

  /// A move of a group's replicas from some nodes to others.
  ///
  /// @param from the names of the nodes that lose their vote
  /// @param to the names of the nodes that gain a vote
  /// @param reason a machine-readable reason, such as `drained`
  /// @param cause the reason as human-readable text
  public record Move(
      String group, Duration age, List<String> from, List<String> to, String reason, String cause) {
    public Move {
      from = List.copyOf(from);
      to = List.copyOf(to);
    }
  }

  /// Returns the state of a node, or nothing if the node was removed or is not known yet.
  public Optional<Node> node(long nodeId) {
    return nodes.stream().filter(each -> each.nodeId() == nodeId).findFirst();
  }

  static ClusterSummary of(ChangesResponse changes, OverviewResponse overview) {
    return new ClusterSummary(
        changes.getGroupsWithoutQuorumList(),
        changes.getGroupsLackingReplicaList(),
        changes.getNodesList().stream().map(ClusterSummary::nodeOf).toList(),
        overview.getGroupsList().stream()
            .filter(each -> each.getCallsPerSecond() > 0)
            .map(each -> new Load(each.getGroup(), each.getCallsPerSecond()))
            .toList(),
        overview.getMovesList().stream().map(ClusterSummary::moveOf).toList());
  }

  private static Node nodeOf(NodeState state) {
    return new Node(
        state.getId(),
        state.getDiskBytes(),
        state.getFreeBytes(),
        Duration.ofMillis(state.getDownMillis()),
        state.hasDeadInMillis()
            ? Optional.of(Duration.ofMillis(state.getDeadInMillis()))
            : Optional.empty());
  }

  private static Move moveOf(ReplicaMove move) {
    return new Move(
        move.getGroup(),
        Duration.ofMillis(move.getAgeMillis()),
        move.getFromNodesList(),
        move.getToNodesList(),
        move.getReason(),
        move.getCause());
  }
}
