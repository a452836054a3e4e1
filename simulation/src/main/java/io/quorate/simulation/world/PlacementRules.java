package io.quorate.simulation.world;

import static io.quorate.simulation.world.SimulatedCluster.nodesOf;
import static java.util.Objects.requireNonNull;

import io.quorate.api.quorate.ChangesResponse;
import io.quorate.api.quorate.GroupNodes;
import io.quorate.api.quorate.NodeState;
import io.quorate.node.Node;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Checks that the replicas of a healthy cluster at rest are where they must be (N7). This class
/// shares no code with the placer.
final class PlacementRules {
  private static final int MIN_DEFAULT_VOTERS = 3;
  private static final int USUAL_DEFAULT_VOTERS = 7;

  private final SimulatedCluster cluster;
  private final ChangesResponse list;
  private final Map<Long, NodeState> nodes = new TreeMap<>();
  private final List<String> flaws = new ArrayList<>();

  /// The nodes that may become voters, because they are neither learners nor drained.
  private final Set<Long> eligible;

  /// Creates the check for one cluster.
  ///
  /// @param list the cluster's list of nodes and placements, which must show no changes under way
  PlacementRules(SimulatedCluster cluster, ChangesResponse list) {
    this.cluster = cluster;
    this.list = list;
    list.getNodesList().forEach(node -> nodes.put(node.getId(), node));
    eligible = nodes(node -> !node.getIsLearner() && !node.getIsDrained());
  }

  /// Describes the first violation of a placement rule, or returns an empty string if all rules
  /// hold.
  String firstFlaw() {
    for (var node : nodes.values()) {
      var site = cluster.siteOf(node.getId());
      boolean isLocated = site != null && node.getZone().equals(cluster.zoneOf(site.host));
      expect(isLocated, "node %x lacks its zone".formatted(node.getId()));
    }
    var listed = list.getPlacementsList().stream().map(GroupNodes::getGroup).toList();
    expect(listed.containsAll(cluster.groups()), "a group is not listed");
    list.getPlacementsList().forEach(this::checkGroup);
    return flaws.isEmpty() ? "" : flaws.getFirst();
  }

  private void checkGroup(GroupNodes group) {
    var voters = new TreeSet<>(group.getVotersList());
    var learners = new TreeSet<>(group.getLearnersList());
    if (cluster.groups().contains(group.getGroup())) {
      var era = cluster.checker.era(cluster.numberOf(group.getGroup()));
      boolean isNewest =
          nodesOf(era.voters()).equals(voters) && nodesOf(era.learners()).equals(learners);
      expect(isNewest, group, "is in a later era");
    }
    expect(nodes(node -> !node.getIsLearner()).containsAll(voters), group, "has a learner vote");
    if (isDefault(group)) {
      expect(learners.equals(nodes(node -> !voters.contains(node.getId()))), group, "lacks a node");
      checkVotersOfDefault(group);
    } else if (group.getReplicas() > 0) {
      expect(learners.isEmpty(), group, "has learners");
      checkVoters(group, group.getReplicas());
    } else {
      var ofDefault = nodesOf(cluster.checker.era(Node.DEFAULT_GROUP).voters());
      var wanted = nodes(node -> node.getIsLearner() && !node.getIsDrained());
      expect(voters.equals(ofDefault) && learners.equals(wanted), group, "does not follow default");
    }
  }

  /// Checks the voters of `default`. Unless its number of replicas is set, it may keep more voters
  /// than usual.
  private void checkVotersOfDefault(GroupNodes group) {
    int own = group.getReplicas();
    int most = own > 0 ? own : Math.max(USUAL_DEFAULT_VOTERS, group.getVotersCount());
    checkVoters(group, Math.min(most, Math.max(MIN_DEFAULT_VOTERS, eligible.size())));
  }

  private void checkVoters(GroupNodes group, int wanted) {
    var voters = group.getVotersList();
    if (eligible.size() < wanted) {
      // With too few eligible nodes, all of them must vote. A drained node may then keep a vote,
      // because no other node can take it.
      expect(voters.containsAll(eligible) && voters.size() <= wanted, group, "leaves a node out");
      return;
    }
    expect(voters.size() == wanted, group, "has the wrong number of voters");
    expect(eligible.containsAll(voters), group, "is on a drained node");
    for (long from : voters) {
      var others = voters.stream().filter(voter -> voter != from).toList();
      for (long to :
          nodes(node -> eligible.contains(node.getId()) && !voters.contains(node.getId()))) {
        long gain = inZoneOf(from, others) - inZoneOf(to, others);
        expect(gain <= 0, group, "is not spread evenly over the zones");
        boolean isUneven = !isDefault(group) && load(from) - load(to) >= 2;
        expect(gain < 0 || !isUneven, group, "could move to a node with fewer replicas");
      }
    }
  }

  private long inZoneOf(long node, Collection<Long> some) {
    return some.stream().filter(each -> zoneOf(each).equals(zoneOf(node))).count();
  }

  private String zoneOf(long node) {
    return requireNonNull(nodes.get(node)).getZone();
  }

  private long load(long node) {
    return list.getPlacementsList().stream()
        .filter(group -> !isDefault(group) && group.getVotersList().contains(node))
        .count();
  }

  private static boolean isDefault(GroupNodes group) {
    return group.getGroup().equals(GroupEntry.DEFAULT);
  }

  private Set<Long> nodes(Predicate<NodeState> test) {
    return new TreeSet<>(nodes.values().stream().filter(test).map(NodeState::getId).toList());
  }

  private void expect(boolean holds, GroupNodes group, String flaw) {
    expect(holds, "group %s %s".formatted(group.getGroup(), flaw));
  }

  private void expect(boolean holds, String flaw) {
    if (!holds) {
      flaws.add("N7: " + flaw);
    }
  }
}
