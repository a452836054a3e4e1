package io.quorate.simulation.trials;

import io.quorate.simulation.workloads.machines.MachineWorkload;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.zookeeper.TreeWorkload;
import java.util.List;

/// The nodes and groups that a trial may use.
final class Subjects {
  private Subjects() {}

  /// The members whose data are intact.
  static List<Site> sites(SimulatedCluster cluster) {
    return cluster.sites(Site.Use.MEMBER).stream()
        .filter(site -> cluster.members().contains(site.host))
        .toList();
  }

  /// Returns the groups that accept ordinary puts, which excludes the groups of the user's machine
  /// and of the ZooKeeper tree.
  static List<String> groups(SimulatedCluster cluster) {
    return cluster.groups().stream()
        .filter(group -> !List.of(MachineWorkload.GROUP, TreeWorkload.GROUP).contains(group))
        .toList();
  }
}
