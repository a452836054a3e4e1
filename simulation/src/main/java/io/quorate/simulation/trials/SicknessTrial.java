package io.quorate.simulation.trials;

import static io.quorate.simulation.checks.ViolationException.check;
import static java.util.Objects.requireNonNull;

import io.quorate.consensus.Protocol;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.SimulatedStores;
import io.quorate.simulation.world.Site;
import io.quorate.simulation.world.Trace;
import io.quorate.simulation.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;

/// Checks that a sick node (one that is slow or badly connected, but not dead) soon loses its
/// leaderships (G1), and that no term changes once the healthy nodes have spread the groups (G2).
/// The invariants need one lasting fault and no other, so the trial has a cluster of its own.
public final class SicknessTrial {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// The time within which a sick node must have lost the leadership of its groups.
  private static final long LEAVE_NANOS = 10 * SECOND;

  /// The time within which the healthy nodes must spread the sick node's leaderships among
  /// themselves.
  private static final long SPREAD_NANOS = 15 * SECOND;

  /// How long the trial observes the cluster to check that no term changes. This is longer than the
  /// first waiting period after which a recovered node would get leaderships back.
  private static final long REST_NANOS = 70 * SECOND;

  private static final long HEALTHY_PUT_NANOS = 25 * MILLISECOND;

  /// The ways in which the trial makes a node sick.
  public enum Sickness {
    SILENT_HOST,
    SLOW_CPU,
    SLOW_DISK,
    SLOW_LINKS,
    LOSSY_LINKS,
    /// The sick node cannot send to one other node.
    CUT_OUT,
    /// The sick node cannot receive from one other node.
    CUT_IN;

    /// Inflicts this sickness on the host `sick`.
    ///
    /// @param other the node at the other end, if the sickness cuts a single link
    public void strike(World world, SimulatedHost sick, SimulatedHost other) {
      var network = world.network();
      switch (this) {
        case SILENT_HOST -> onEachLink(world, sick, network::cut);
        case SLOW_CPU -> sick.throttle(200 * MILLISECOND);
        case SLOW_DISK -> sick.slowFlushes(200 * MILLISECOND);
        case SLOW_LINKS ->
            onEachLink(world, sick, (from, to) -> network.slow(from, to, 150 * MILLISECOND));
        case LOSSY_LINKS ->
            onEachLink(world, sick, (from, to) -> network.losePackets(from, to, 0.2));
        case CUT_OUT -> network.cut(sick.id(), other.id());
        case CUT_IN -> network.cut(other.id(), sick.id());
      }
    }

    private static void onEachLink(World world, SimulatedHost host, BiConsumer<Long, Long> fault) {
      for (var other : world.hosts()) {
        fault.accept(host.id(), other.id());
        fault.accept(other.id(), host.id());
      }
    }
  }

  private final SimulatedCluster cluster;
  private final World world;
  private final String setting;
  private final Sickness sickness;

  /// The time before the node becomes sick. It varies with the seed, so that the fault can begin at
  /// any point in the cycles of the pings and timers.
  private final long onsetNanos;

  public SicknessTrial(long seed, int nodes, Protocol protocol, Sickness sickness) {
    var settings = World.Settings.ofProduction(nodes, protocol);
    this.cluster =
        new SimulatedCluster(seed, settings, SimulatedStores.ofProduction(), 0, Trace.NONE);
    this.world = cluster.world;
    this.sickness = sickness;
    this.onsetNanos = 5 * SECOND + new Draw(seed).below(8 * SECOND);
    this.setting = "with %s, %s nodes and %s".formatted(protocol.name(), nodes, sickness);
    var groups = new LinkedHashMap<String, String>();
    SimulatedCluster.GROUPS.forEach(group -> groups.put(group, protocol.name()));
    cluster.found(groups);
  }

  public static void run(Draw draw, Protocol protocol) {
    int nodes = draw.pick(List.of(3, 3, 5));
    var sickness = draw.pick(List.of(Sickness.values()));
    new SicknessTrial(draw.below(Long.MAX_VALUE), nodes, protocol, sickness).run();
  }

  /// Makes the leader of `default` sick, while a client writes at another node.
  public void run() {
    world.run(onsetNanos);
    var sick = requireNonNull(world.leader());
    var client =
        cluster.sites().stream().filter(site -> !site.host.equals(sick)).findFirst().orElseThrow();
    sickness.strike(world, sick, client.host);
    write(client, LEAVE_NANOS);
    for (var group : cluster.groups()) {
      check(isHealthy(client, group), "G1", "%s, the puts in group %s are slow", setting, group);
    }
    write(client, SPREAD_NANOS);
    var terms = cluster.checker.highestTerms();
    write(client, REST_NANOS);
    var later = cluster.checker.highestTerms();
    check(later.equals(terms), "G2", "%s, the terms grow from %s to %s", setting, terms, later);
  }

  /// Returns whether puts to a group are fast. Unlike TCP, the simulated network may deliver a
  /// decision before its entry, and the affected put then waits for a heartbeat. One slow put is
  /// therefore excused if all puts are fast for the next half second.
  private boolean isHealthy(Site at, String group) {
    if (isPutFast(at, group)) {
      return true;
    }
    world.run(SECOND / 5);
    for (int i = 0; i < 10; i++) {
      if (!isPutFast(at, group)) {
        return false;
      }
      world.run(SECOND / 20);
    }
    return true;
  }

  private boolean isPutFast(Site at, String group) {
    var put = cluster.calls.put(at, group, "trial", "");
    world.runUntil(put::isOver, MILLISECOND, HEALTHY_PUT_NANOS);
    return put.isDone();
  }

  private void write(Site at, long nanos) {
    for (long time = 0; time < nanos; time += SECOND / 4) {
      cluster.groups().forEach(group -> cluster.calls.put(at, group, "trial", ""));
      world.run(SECOND / 4);
    }
  }
}
