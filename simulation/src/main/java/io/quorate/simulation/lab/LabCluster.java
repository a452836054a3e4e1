package io.quorate.simulation.lab;

import com.google.protobuf.MessageLite;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Self;
import io.quorate.services.rpc.Rpc;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Onlooker;
import io.quorate.simulation.experiment.Testbed;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Faults;
import io.quorate.simulation.world.NumberedCluster;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedNetwork;
import io.quorate.simulation.world.Trace;
import io.quorate.store.KvStore;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The cluster of the lab: whole nodes with production limits, on a network with one exact delay.
/// Unlike a [Testbed], it may have several groups and protocols.
public final class LabCluster extends NumberedCluster {
  /// The one-way delay between any two nodes.
  public static final long DELAY = 10_000_000;

  /// The duration of a disk flush. It is short enough that latencies are whole numbers of network
  /// delays.
  private static final long FLUSH = 50_000;

  /// The longest round-trip time that the nodes can measure. The simulated network has a longer
  /// delay, but only to slow the animation down. This cap makes the nodes behave as if they were in
  /// one room, where the protocols run as their papers describe.
  private static final long NEAR = 2_000_000;

  /// The longest time that any election timer runs.
  static final long LONGEST_TIMER = 2 * Self.Timing.DEFAULT.electionNanos();

  private static final long THROTTLE_PERIOD = 200_000_000;

  /// For each slowed node, the action that ends its CPU limit.
  private final Map<Integer, Runnable> throttles = new TreeMap<>();

  /// Creates a cluster and starts its nodes.
  ///
  /// @param isChecked whether a violated invariant ends the run
  LabCluster(long seed, int nodes, Protocol protocol, Onlooker onlooker, boolean isChecked) {
    super(seed, nodes, protocol, Trace.seenBy(onlooker));
    if (!isChecked) {
      world.replaceChecker(Checker.NONE);
    }
    world.network().begin(SimulatedNetwork.Conditions.IDEAL);
    world.network().apart(DELAY);
    world.network().measureAtMost(NEAR);
    // The nodes' detection of silent hosts and slow links is turned off, because the scenes show
    // how the protocols themselves cope with faults.
    world.network().hideSilence();
    world.network().showLags(false);
    world.hosts().forEach(host -> host.begin(new SimulatedHost.Speed(FLUSH, 0, 0)));
    world.startAll();
  }

  void runUntil(long time, Runnable afterEachEvent) {
    while (world.timeline().step(time)) {
      afterEachEvent.run();
    }
  }

  /// Moves the clock of a node forwards until its election timer has expired. No protocol relies on
  /// clocks for its safety.
  void expireTimer(int node) {
    world.host(node).clock().jump(LONGEST_TIMER);
    if (isUp(node)) {
      world.host(node).onLoop(() -> {});
    }
  }

  /// Lets the nodes measure their true round-trip times, so that they find out how far apart they
  /// are.
  void revealDistances() {
    world.network().measureAtMost(Long.MAX_VALUE);
  }

  /// Slows a node down to a tenth of its CPU time, and lets the nodes measure their lags from now
  /// on.
  void throttle(int node) {
    world.network().showLags(true);
    throttles.computeIfAbsent(node, _ -> world.host(node).throttle(THROTTLE_PERIOD));
  }

  /// Gives a node its whole CPU time again.
  void endThrottle(int node) {
    var end = throttles.remove(node);
    if (end != null) {
      end.run();
    }
  }

  /// Adds a delay to the messages from one node to another.
  ///
  /// @return an action that ends the delay for messages that are sent later
  Runnable slow(int from, int to, long nanos) {
    return world.network().slow(world.host(from).id(), world.host(to).id(), nanos);
  }

  /// Returns the stores of a node by the number of their group. There are none unless the node
  /// serves clients.
  Map<Integer, KvStore> stores(int node) {
    var host = world.host(node);
    return host.takesCalls() ? caller.machines().all(host) : Collections.emptyMap();
  }

  /// Runs a task on the loop of a node, unless it crashes before.
  void onLoop(int node, Runnable task) {
    world.host(node).onLoop(task);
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
  /// @param onCrash runs at the next crash of the node, even if the call has ended before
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
