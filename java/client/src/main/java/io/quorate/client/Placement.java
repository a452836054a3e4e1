package io.quorate.client;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.GroupNodes;
import io.quorate.api.quorate.NodeState;
import java.util.List;
import java.util.Optional;

/// Which nodes hold the replicas of each group, as one node knows it.
///
/// @param changes the members and the changes under way at the same moment
/// @param nodes all nodes
/// @param groups all groups, with `default`. Empty unless the cluster uses placement or zones
public record Placement(Changes changes, List<Node> nodes, List<Group> groups) {
  public Placement {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
  }

  /// What placement knows about a node.
  ///
  /// @param zone empty for none
  /// @param isDrained whether [Membership#drain] has marked it. It may still have replicas
  /// @param plannedGroups the number of groups that should have a replica on it, with `default`
  public record Node(long nodeId, String zone, boolean isDrained, int plannedGroups) {}

  /// The nodes of a group, by their ids.
  ///
  /// @param replicas as in [GroupOptions#replicas]
  /// @param plannedVoters the same as `voters`, unless replicas are moving
  /// @param neededZones the zones without which the group would have no quorum
  public record Group(
      String name,
      int replicas,
      List<Long> voters,
      List<Long> learners,
      List<Long> plannedVoters,
      List<String> neededZones) {
    public Group {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
      plannedVoters = List.copyOf(plannedVoters);
      neededZones = List.copyOf(neededZones);
    }

    /// Whether a node is a voter or a learner of the group.
    public boolean isOn(long nodeId) {
      return voters.contains(nodeId) || learners.contains(nodeId);
    }
  }

  /// Returns what placement knows about a node, or nothing if the node was removed or is not known
  /// yet.
  public Optional<Node> node(long nodeId) {
    return nodes.stream().filter(each -> each.nodeId() == nodeId).findFirst();
  }

  /// Returns the nodes of a group. The result is empty if there is no such group, or if the cluster
  /// uses neither placement nor zones.
  public Optional<Group> group(String name) {
    return groups.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /// The groups of which a node is a voter or a learner.
  public List<Group> groupsOn(long nodeId) {
    return groups.stream().filter(each -> each.isOn(nodeId)).toList();
  }

  static Placement of(ChangesResponse response) {
    return new Placement(
        Changes.of(response),
        response.getNodesList().stream().map(each -> nodeOf(each, response)).toList(),
        response.getPlacementsList().stream().map(Placement::groupOf).toList());
  }

  /// Converts the state of a node from a response. Without placement, each node has all groups, but
  /// the response reports 0 planned groups until the cluster's first change. The number of all
  /// groups is therefore used instead.
  private static Node nodeOf(NodeState state, ChangesResponse all) {
    int planned = all.getPlacementsCount() == 0 ? all.getGroupCount() : state.getPlannedGroups();
    return new Node(state.getId(), state.getZone(), state.getIsDrained(), planned);
  }

  private static Group groupOf(GroupNodes group) {
    return new Group(
        group.getGroup(),
        group.getReplicas(),
        group.getVotersList(),
        group.getLearnersList(),
        group.getPlannedVotersList(),
        group.getNeededZonesList());
  }
}
