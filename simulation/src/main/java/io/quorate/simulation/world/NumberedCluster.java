package io.quorate.simulation.world;

import io.quorate.consensus.Protocol;

/// A simulated cluster with production limits. It has no faults except those that the calling code
/// causes.
///
/// Nodes are numbered from 0; times are nanoseconds since the cluster began.
public abstract class NumberedCluster {
  protected final World world;
  protected final Caller caller;

  /// Creates a cluster without starting its nodes.
  protected NumberedCluster(long seed, int nodes, Protocol protocol, Trace trace) {
    var settings = World.Settings.ofProduction(nodes, protocol);
    var cluster = new SimulatedCluster(seed, settings, SimulatedStores.ofProduction(), 0, trace);
    world = cluster.world;
    caller = cluster.caller;
  }

  public int nodes() {
    return world.hosts().size();
  }

  public long now() {
    return world.timeline().now();
  }

  /// Schedules an action.
  public void at(long time, Runnable action) {
    world.timeline().at(time, action);
  }

  /// The leader of the group `default`, or -1 if there is none or more than one.
  public int leader() {
    var leader = world.leader();
    return leader == null ? -1 : world.hosts().indexOf(leader);
  }

  /// Opens or cuts the link from one node to another. The reverse direction is not affected.
  public void way(int from, int to, boolean isOpen) {
    if (isOpen) {
      world.network().mend(world.host(from).id(), world.host(to).id());
    } else {
      world.network().cut(world.host(from).id(), world.host(to).id());
    }
  }
}
