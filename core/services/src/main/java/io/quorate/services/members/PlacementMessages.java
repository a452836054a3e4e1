package io.quorate.services.members;

import io.quorate.api.quorate.GroupNodes;
import io.quorate.consensus.Quorum;
import io.quorate.node.Node;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Builds the API messages that say on which nodes each group has its replicas.
final class PlacementMessages {
  private PlacementMessages() {}

  static List<GroupNodes> of(ClusterPlan plan, GroupDirectory groups) {
    var all = new ArrayList<GroupNodes>();
    all.add(of(Node.DEFAULT_GROUP, GroupEntry.DEFAULT, plan, groups));
    groups.groups().forEach(entry -> all.add(of(entry.number(), entry.name(), plan, groups)));
    return all;
  }

  private static GroupNodes of(int number, String name, ClusterPlan plan, GroupDirectory groups) {
    var era = plan.of(number).confirmed();
    var present = Placement.of(era);
    var topology = plan.topology();
    var needed = new TreeSet<>(topology.zones().values());
    needed.removeIf(zone ->
        Quorum.ofElectedTerms(era).suffices(voter -> !topology.zoneOf(voter.node()).equals(zone)));
    return GroupNodes.newBuilder()
        .setGroup(name)
        .setReplicas(groups.replicasOf(number))
        .addAllVoters(present.voters())
        .addAllLearners(present.learners())
        .addAllPlannedVoters(plan.placement(number).voters())
        .addAllNeededZones(needed)
        .build();
  }
}
