package io.quorate.client;

import io.quorate.api.quorate.InspectStatusResponse;
import java.util.List;

/// The status of a node, from its own view.
///
/// @param version the version of Quorate
/// @param incarnation the number of times the node has started
/// @param refusals why other nodes reject this one
public record NodeStatus(
    String version,
    String name,
    long clusterId,
    long nodeId,
    long incarnation,
    List<Replica> replicas,
    List<String> refusals) {

  /// The node's replica of one group.
  ///
  /// @param role in the terms of the protocol
  /// @param leaderNodeId 0 if no leader is known
  /// @param decided the index up to which this node knows entries to be decided
  /// @param applied the index up to which it has applied them
  public record Replica(
      String group,
      String protocol,
      String role,
      String phase,
      long leaderNodeId,
      long term,
      long decided,
      long applied,
      long revision,
      long sizeOnDisk) {}

  static NodeStatus of(InspectStatusResponse response) {
    var replicas =
        response.getReplicasList().stream()
            .map(replica ->
                new Replica(
                    replica.getGroup(),
                    replica.getProtocol(),
                    replica.getRole(),
                    replica.getPhase(),
                    replica.getLeaderNodeId(),
                    replica.getTerm(),
                    replica.getDecided(),
                    replica.getApplied(),
                    replica.getRevision(),
                    replica.getSizeOnDisk()))
            .toList();
    return new NodeStatus(
        response.getVersion(),
        response.getName(),
        response.getClusterId(),
        response.getNodeId(),
        response.getIncarnation(),
        replicas,
        List.copyOf(response.getRefusalsList()));
  }
}
