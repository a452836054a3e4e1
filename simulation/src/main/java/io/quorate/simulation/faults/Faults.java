package io.quorate.simulation.faults;

import io.quorate.simulation.faults.Fault.Way;
import io.quorate.simulation.faults.Fault.Who;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedHost;
import io.quorate.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Applies planned faults to a simulated world, and finally ends them all.
public final class Faults {
  private final World world;
  private final Map<String, Integer> struck = new TreeMap<>();

  public Faults(World world) {
    this.world = world;
  }

  /// Returns how many faults of each kind have struck.
  public Map<String, Integer> struck() {
    return struck;
  }

  public void plan(List<Planned> faults) {
    for (var planned : faults) {
      world.timeline().at(planned.time(), () -> strike(planned.fault()));
    }
  }

  /// Ends all faults at the given time. Lost data stay lost.
  public void healAt(long time) {
    world.timeline().at(time, this::heal);
  }

  private SimulatedHost host(Who affected) {
    return switch (affected) {
      case Who.Numbered(int number) -> world.host(number);
      case Who.Leader(int otherwise) -> {
        var leader = world.leader();
        yield leader != null ? leader : world.host(otherwise);
      }
    };
  }

  private void in(long delay, Runnable action) {
    world.timeline().in(delay, action);
  }

  public void strike(Fault fault) {
    struck.merge(fault.kind(), 1, Integer::sum);
    world.trace().line(() -> "fault " + fault);
    if (world.trace().hasOnlooker()) {
      var onlooker = world.trace().onlooker();
      onlooker.onFault(
          new FaultFormatter(affected -> onlooker.nameOf(host(affected).id())).of(fault));
    }
    switch (fault) {
      case Fault.Crash(var affected, int operations, var loss, long away) ->
          crash(host(affected), operations, loss, away);
      case Fault.PowerLoss(var loss, long away) -> {
        for (var host : world.hosts()) {
          crash(host, 0, loss, away);
        }
      }
      case Fault.FragileCatchUp(var affected, double probability, int operations, long away) ->
          host(affected).endsAfterCatchUp(probability, operations, away);
      case Fault.Pause(var affected, long length) -> host(affected).pause(length);
      case Fault.Stall(var affected, long length) -> host(affected).stallNextFlush(length);
      case Fault.Isolate(var affected, var way, long length) ->
          cut(List.of(host(affected)), world.hosts(), way, length);
      case Fault.Split(var side, var way, long length) -> split(side, way, length);
      case Fault.Partial(var topology, int centre, long length) ->
          partial(topology, centre, length);
      case Fault.SlowLink(int from, int to, long by, long length) -> slow(from, to, by, length);
      case Fault.NarrowLink(int from, int to, long bytesPerSecond, long length) ->
          in(
              length,
              world.network().narrow(world.host(from).id(), world.host(to).id(), bytesPerSecond));
      case Fault.Throttle(var affected, long period, long length) ->
          in(length, host(affected).throttle(period));
      case Fault.LossyLinks(var affected, double loss, long length) -> {
        long sick = host(affected).id();
        for (var other : world.hosts()) {
          in(length, world.network().losePackets(sick, other.id(), loss));
          in(length, world.network().losePackets(other.id(), sick, loss));
        }
      }
      case Fault.WrongAcknowledgements(var affected, var how, long length) -> {
        long to = host(affected).id();
        world.hosts().forEach(from -> in(length, world.network().acknowledge(from.id(), to, how)));
      }
      case Fault.CrowdedDisk(var affected, long freeBytes, long length) ->
          in(length, host(affected).crowdDisk(freeBytes));
      case Fault.Weather(var conditions, long length) ->
          in(length, world.network().begin(conditions));
      case Fault.ClockJump(var affected, long by) -> host(affected).clock().jump(by);
      case Fault.ClockDrift(var affected, long ppm) -> host(affected).clock().drift(ppm);
      case Fault.SlowDisk(var affected, long flush, long length) -> {
        var host = host(affected);
        in(length, host.begin(new SimulatedHost.Speed(flush, flush, 0.5)));
      }
      case Fault.HangingDisk(var affected, long length) -> host(affected).hangDisk(length);
      case Fault.HangingStorage(var affected, long length) -> host(affected).hangStorage(length);
      case Fault.FullDisk(var affected, long length) -> {
        var host = host(affected);
        host.disk().capacity(0);
        in(
            length,
            () -> {
              host.disk().capacity(Long.MAX_VALUE);
              host.start();
            });
      }
      case Fault.FailingDisk(var affected, int operations, long away) -> {
        var host = host(affected);
        host.failAfter(operations);
        restart(host, away);
      }
      case Fault.FailingRead(var affected, int reads, long away) -> {
        var host = host(affected);
        host.failReadingAfter(reads);
        restart(host, away);
      }
      case Fault.BitRot(var affected, long away) -> {
        var host = host(affected);
        if (host.rot()) {
          crash(host, 0, SimulatedDisk.Loss.NOTHING, away);
        }
      }
      case Fault.Wipe(var affected, long away) -> {
        var host = host(affected);
        host.crash(SimulatedDisk.Loss.NOTHING);
        host.wipe();
        restart(host, away);
      }
      case Fault.Transfer(int to) -> transfer(to);
    }
  }

  private void crash(SimulatedHost host, int operations, SimulatedDisk.Loss loss, long away) {
    if (operations == 0) {
      host.crash(loss);
    } else if (host.isUp()) {
      host.crashAfter(operations, loss);
    }
    restart(host, away);
  }

  /// Restarts a node after a delay, and tries again later in case its process has not ended by
  /// then.
  private void restart(SimulatedHost host, long away) {
    in(away, host::start);
    in(2 * away + 50_000_000, host::start);
  }

  private void cut(List<SimulatedHost> these, List<SimulatedHost> others, Way way, long length) {
    for (var one : these) {
      for (var other : others) {
        if (one != other) {
          if (way != Way.IN) {
            cut(one, other, length);
          }
          if (way != Way.OUT) {
            cut(other, one, length);
          }
        }
      }
    }
  }

  private void cut(SimulatedHost from, SimulatedHost to, long length) {
    in(length, world.network().cut(from.id(), to.id()));
  }

  private void split(List<Integer> side, Way way, long length) {
    var these = new ArrayList<SimulatedHost>();
    var others = new ArrayList<SimulatedHost>();
    for (int number = 0; number < world.hosts().size(); number++) {
      (side.contains(number) ? these : others).add(world.host(number));
    }
    cut(these, others, way, length);
  }

  private void partial(Fault.Topology topology, int centre, long length) {
    int nodes = world.hosts().size();
    for (int one = 0; one < nodes; one++) {
      for (int other = 0; other < nodes; other++) {
        if (one != other && !hears(topology, centre, nodes, one, other)) {
          cut(world.host(one), world.host(other), length);
        }
      }
    }
  }

  private static boolean hears(Fault.Topology topology, int centre, int nodes, int one, int other) {
    int here = (one - centre + nodes) % nodes;
    int there = (other - centre + nodes) % nodes;
    return switch (topology) {
      case CHAIN -> Math.abs(here - there) == 1;
      case STAR -> here == 0 || there == 0;
      case BRIDGE -> here == 0 || there == 0 || here % 2 == there % 2;
    };
  }

  private void slow(int from, int to, long by, long length) {
    long one = world.host(from).id();
    long other = world.host(to).id();
    in(length, world.network().slow(one, other, by));
  }

  private void transfer(int to) {
    var host = world.leader();
    var node = host == null ? null : host.node();
    var group = node == null ? null : world.groupOf(node);
    if (host != null && group != null) {
      group.replica().era().members().stream()
          .filter(member -> member.node() == world.host(to).nodeId())
          .forEach(member -> host.onLoop(() -> group.transferTo(member)));
    }
  }

  private void heal() {
    world.trace().line(() -> "all is healed");
    world.trace().onlooker().onFault("All faults end.");
    world.network().heal();
    for (var host : world.hosts()) {
      host.heal();
      host.start();
    }
  }
}
