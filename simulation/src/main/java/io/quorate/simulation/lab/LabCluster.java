package io.quorate.simulation.lab;

import com.google.protobuf.MessageLite;
import io.quorate.consensus.Protocol;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.experiment.Testbed;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.watch.Onlooker;
import io.quorate.simulation.world.NumberedCluster;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.Trace;

/// The cluster of the lab: whole nodes with production limits, on a network with one exact delay.
/// Unlike a [Testbed], it may have several groups and protocols, and all invariants are checked.
public final class LabCluster extends NumberedCluster {
  /// The one-way delay between any two nodes.
  public static final long DELAY = 10_000_000;

  /// Short enough that latencies are whole numbers of delays.
  private static final long FLUSH = 50_000;

  /// Creates a cluster and starts its nodes.
  public LabCluster(long seed, int nodes, Protocol protocol, Onlooker onlooker) {
    super(seed, nodes, protocol, Trace.seenBy(onlooker));
    world.network().begin(new SimulatedNetwork.Conditions(0, 0, 0, 0, 0));
    world.network().apart(DELAY);
    world.hosts().forEach(host -> host.begin(new SimulatedHost.Speed(FLUSH, 0, 0)));
    world.startAll();
  }

  public void runUntil(long time) {
    world.run(time - now());
  }

  /// Hands the leadership of the group `default` to the first node, and keeps nodes from spreading
  /// the leaders afterwards.
  public void leadFromFirstNode() {
    new Faults(world).strike(new Fault.Transfer(0));
    world.keepLeaders();
  }

  public boolean isUp(int node) {
    return world.host(node).isUp();
  }

  /// Kills a node: its forced data remain, and its links break.
  public void crash(int node) {
    world.host(node).crash(SimulatedDisk.Loss.EVERYTHING);
  }

  public void restart(int node) {
    world.host(node).start();
  }

  /// Opens or cuts the link between two nodes in both directions.
  public void link(int one, int other, boolean isOpen) {
    way(one, other, isOpen);
    way(other, one, isOpen);
  }

  /// Calls a method through a client on the node's host, without network delay.
  ///
  /// @param onCrash runs at the next crash of the node, also if the call has ended before
  public void call(
      int node,
      String method,
      Rpc.Metadata metadata,
      MessageLite request,
      Rpc.Reply reply,
      Runnable onCrash) {
    world.host(node).whenCrashed(onCrash);
    caller.call(world.host(node), method, metadata, request, reply);
  }
}
