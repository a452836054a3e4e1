package io.quorate.services.health;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.Finding;
import io.quorate.api.quorate.GroupStatus;
import io.quorate.api.quorate.NodeState;
import io.quorate.api.quorate.OverviewResponse;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// What a node knows about the cluster when a caller asks for its health.
///
/// @param groups the groups that the caller may use and has asked about. No finding names another
/// @param maintained the groups that the caller may compact, and whose alarms it may disarm
/// @param isInDev whether the cluster is that of `quorate dev`, whose console starts the nodes
record Facts(
    ChangesResponse changes,
    OverviewResponse overview,
    List<GroupStatus> groups,
    boolean isRoot,
    Set<String> maintained,
    boolean isInDev) {

  /// Applies all rules.
  ///
  /// @param ofNode what the answering node reports about itself
  /// @return the findings, the most severe first
  List<Finding> judge(List<Finding.Builder> ofNode) {
    var all = new ArrayList<Finding.Builder>();
    all.addAll(new NodeRules(this).findings());
    all.addAll(new QuorumRules(this).findings());
    all.addAll(new DataRules(this).findings());
    all.addAll(ofNode);
    return all.stream()
        .map(Finding.Builder::build)
        .sorted(Comparator.comparing(Finding::getSeverity).reversed())
        .toList();
  }

  /// Whether the answering node reaches no quorum of `default`. It then cannot tell which other
  /// nodes are down, and no member can be replaced.
  boolean isCutOff() {
    return changes.getGroupsWithoutQuorumList().contains(GroupEntry.DEFAULT);
  }

  /// Returns those of the named groups that the caller has asked about.
  List<String> covered(List<String> names) {
    var asked =
        groups.stream().map(GroupStatus::getName).collect(Collectors.toCollection(TreeSet::new));
    return names.stream().filter(asked::contains).toList();
  }

  Optional<NodeState> node(long id) {
    return changes.getNodesList().stream().filter(node -> node.getId() == id).findFirst();
  }

  static String nameOf(NodeState node) {
    return node.getName().isEmpty() ? Long.toHexString(node.getId()) : node.getName();
  }
}
