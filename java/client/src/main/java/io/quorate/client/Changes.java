package io.quorate.client;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.GroupChange;
import io.quorate.api.quorate.NodeState;
import java.util.List;
import java.util.Optional;

/// The changes of members, protocols and options that are under way.
///
/// @param nodes all nodes, also those that do not change
/// @param groups the groups that have not reached their target
/// @param groupCount the number of all groups, with `default`
public record Changes(List<Node> nodes, List<Group> groups, int groupCount) {
  public Changes {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
  }

  /// How far a node has come in joining or leaving the cluster.
  public enum Stage {
    /// The node has its role in all groups. That role may be the role of a learner.
    MEMBER,
    /// The member was added, but no node has joined under its identity yet.
    ADDED,
    /// The node has joined, but still lacks replicas or votes.
    CATCHING_UP,
    /// The node is being removed from the cluster.
    LEAVING
  }

  /// The state of a node. `currentGroups`, `receivedBytes` and `storedBytes` are 0 unless the node
  /// is up.
  ///
  /// @param member the node as a member. A replacement that has not started yet has the name of the
  ///   member that it replaces
  /// @param version its version of Quorate; empty until the node has published its version
  /// @param isUp whether it has answered the node that was asked
  /// @param votingGroups the number of groups in which it votes
  /// @param currentGroups the number of groups whose leader it follows
  /// @param receivedBytes the bytes that it has received in snapshot transfers since its start
  /// @param storedBytes an estimate of the size of its data in all groups
  public record Node(
      Member member,
      String version,
      Stage stage,
      boolean isUp,
      int votingGroups,
      int currentGroups,
      long receivedBytes,
      long storedBytes) {}

  /// A group that has not reached its planned members, protocol or options yet.
  ///
  /// @param era the number of its current era, as confirmed in the cluster's directory. Each change
  ///   of members, protocol or options begins a new era
  /// @param description the steps that remain, as human-readable text
  public record Group(String name, long era, String description) {}

  /// Returns the state of a node, or nothing if the node was removed or is not known yet.
  public Optional<Node> node(long nodeId) {
    return nodes.stream().filter(each -> each.member().nodeId() == nodeId).findFirst();
  }

  /// Whether no change is under way.
  public boolean isSettled() {
    return groups.isEmpty() && nodes.stream().allMatch(each -> each.stage() == Stage.MEMBER);
  }

  static Changes of(ChangesResponse response) {
    return new Changes(
        response.getNodesList().stream().map(Changes::nodeOf).toList(),
        response.getGroupsList().stream().map(Changes::groupOf).toList(),
        response.getGroupCount());
  }

  static Group groupOf(GroupChange change) {
    return new Group(change.getGroup(), change.getEra(), change.getDescription());
  }

  private static Node nodeOf(NodeState state) {
    return new Node(
        new Member(
            state.getId(),
            state.getName(),
            state.getPeerUrlsList(),
            state.getClientUrlsList(),
            state.getIsLearner()),
        state.getVersion(),
        switch (state.getStage()) {
          case MEMBER -> Stage.MEMBER;
          case ADDED -> Stage.ADDED;
          case CATCHING_UP, UNRECOGNIZED -> Stage.CATCHING_UP;
          case LEAVING -> Stage.LEAVING;
        },
        state.getIsUp(),
        state.getVotingGroups(),
        state.getCurrentGroups(),
        state.getReceivedBytes(),
        state.getStoredBytes());
  }
}
