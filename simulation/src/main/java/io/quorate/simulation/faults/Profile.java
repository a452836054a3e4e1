package io.quorate.simulation.faults;

import static io.quorate.simulation.world.SimulatedNetwork.Conditions;

import io.quorate.consensus.Self;
import io.quorate.simulation.faults.Fault.Topology;
import io.quorate.simulation.faults.Fault.Way;
import io.quorate.simulation.faults.Fault.Who;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.SimulatedNetwork.Acknowledgements;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Determines which faults a simulation run gets.
public enum Profile {
  /// The run has no faults.
  CALM,
  /// Each seed draws its own mix of faults with their frequency and duration. A mix that leaves out
  /// most kinds of faults finds bugs that a mix of all kinds hides.
  SWARM;

  /// Maximum clock drift in ppm.
  public static final int MAX_DRIFT_PPM = 20_000;

  /// Time after the faults until there must be a leader: four election timeouts (C16).
  public static final long LEADER_WITHIN = 4 * Self.Timing.DEFAULT.electionNanos();

  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /// Draws all faults of a seed before the run.
  ///
  /// @param mayLose number of nodes that may be lost permanently: fewer than half of the voters
  /// @param hasLeases whether leaders hold leases
  /// @param from the earliest time of a fault
  /// @param until the latest time of a fault
  public List<Planned> draw(
      Draw draw, int nodes, int mayLose, boolean hasLeases, long from, long until) {
    return this == CALM
        ? List.of()
        : new Drawing(draw, nodes, mayLose, hasLeases, from, until).faults();
  }

  /// Draws faults that strike whole zones: all hosts of a zone lose power, or are cut off from the
  /// other zones.
  ///
  /// @param zones the numbers of the hosts in each zone
  public List<Planned> drawZoneLosses(Draw draw, List<List<Integer>> zones, long from, long until) {
    var losses = new ArrayList<Planned>();
    if (this == CALM || draw.chance(0.3)) {
      return losses;
    }
    for (long time = from + draw.delay(3 * SECOND); time < until; time += draw.delay(5 * SECOND)) {
      var zone = draw.pick(zones);
      long length = Math.min(draw.delay(3 * SECOND), until - time);
      if (draw.chance(0.5)) {
        losses.add(new Planned(time, new Fault.Split(zone, Way.BOTH, length)));
      } else {
        for (int host : zone) {
          var loss = draw.pick(List.of(SimulatedDisk.Loss.values()));
          losses.add(new Planned(time, new Fault.Crash(new Who.Numbered(host), 0, loss, length)));
        }
      }
      time += length;
    }
    return losses;
  }

  private interface Maker {
    Fault make();
  }

  /// Draws the random faults of one seed.
  private static final class Drawing {
    private final Draw draw;
    private final int nodes;
    private final int mayLose;
    private final boolean hasLeases;
    private final long from;
    private final long until;
    private final List<Planned> faults = new ArrayList<>();

    /// The time left in the fault phase, which limits the duration of the fault that is being
    /// drawn.
    private long left;

    /// The numbers of the nodes that the faults may destroy permanently.
    private final List<Integer> lost;

    Drawing(Draw draw, int nodes, int mayLose, boolean hasLeases, long from, long until) {
      this.draw = draw;
      this.nodes = nodes;
      this.mayLose = mayLose;
      this.hasLeases = hasLeases;
      this.from = from;
      this.until = until;
      this.lost = new ArrayList<>();
      while (lost.size() < mayLose) {
        int number = draw.below(nodes);
        if (!lost.contains(number)) {
          lost.add(number);
        }
      }
    }

    List<Planned> faults() {
      if (draw.chance(0.5)) {
        add(from, new Fault.Weather(weather(), until - from));
      }
      for (int node = 0; node < nodes; node++) {
        drawNode(node);
      }
      often(0.8, 300, this::crash);
      often(0.2, 1_500, () -> new Fault.PowerLoss(loss(), away()));
      often(0.4, 500, () -> new Fault.Isolate(affected(), way(), apart()));
      often(0.3, 500, () -> new Fault.Split(side(), way(), apart()));
      often(0.3, 500, this::partial);
      often(0.3, 500, this::slowLink);
      often(0.2, 500, () -> new Fault.Weather(weather(), length(300)));
      often(
          0.4,
          500,
          () -> new Fault.Pause(affected(), draw.chance(0.5) ? length(50) : length(1_500)));
      often(0.3, 500, () -> new Fault.Stall(affected(), length(1_000)));
      // Clocks do not jump if leaders hold leases, because leases depend on bounded clock drift.
      often(hasLeases ? 0 : 0.3, 500, () -> new Fault.ClockJump(affected(), length(500)));
      often(0.3, 700, () -> new Fault.SlowDisk(affected(), length(10), length(500)));
      often(0.2, 1_500, () -> new Fault.FullDisk(affected(), length(300)));
      often(0.2, 1_500, () -> new Fault.FailingDisk(affected(), draw.below(20), away()));
      often(0.3, 500, () -> new Fault.Transfer(draw.below(nodes)));
      if (hasLeases && draw.chance(0.7)) {
        strainLeases();
      }
      if (!losePermanently()) {
        isolateLastLeader();
      }
      often(
          0.3,
          700,
          () -> new Fault.FailingRead(affected(), (int) draw.magnitude(1, 5_000), away()));
      often(0.3, 1_000, () -> new Fault.HangingDisk(affected(), length(2_000)));
      often(0.3, 1_000, () -> new Fault.HangingStorage(affected(), length(2_000)));
      often(0.2, 3_000, () -> new Fault.HangingDisk(affected(), length(6_000)));
      often(0.2, 1_000, this::narrowLink);
      often(
          0.2,
          2_000,
          () -> new Fault.CrowdedDisk(affected(), draw.between(1 << 20, 4 << 20), length(3_000)));
      often(0.2, 3_000, () -> new Fault.Throttle(affected(), throttlePeriod(), length(8_000)));
      often(
          0.2,
          3_000,
          () -> new Fault.LossyLinks(affected(), draw.magnitude(0.01, 0.3), length(8_000)));
      often(0.3, 1_000, this::wrongAcknowledgements);
      faults.sort(Comparator.comparingLong(Planned::time));
      return List.copyOf(faults);
    }

    private void drawNode(int node) {
      var affected = new Who.Numbered(node);
      if (draw.chance(0.3)) {
        add(from, new Fault.ClockDrift(affected, draw.between(-MAX_DRIFT_PPM, MAX_DRIFT_PPM)));
      }
      if (draw.chance(0.3)) {
        strikes(
            from,
            () ->
                new Fault.FragileCatchUp(
                    affected, draw.magnitude(0.3, 1), draw.chance(0.7) ? 10 : 50, away()));
      }
    }

    /// Repeatedly gives the leader the slowest clock that the era allows and the others the
    /// fastest, and then isolates or pauses the leader or transfers leadership.
    private void strainLeases() {
      for (long time = from + draw.delay(SECOND); time < until; time += draw.delay(3 * SECOND)) {
        for (int node = 0; node < nodes; node++) {
          add(time, new Fault.ClockDrift(new Who.Numbered(node), MAX_DRIFT_PPM));
        }
        var leader = new Who.Leader(draw.below(nodes));
        add(time, new Fault.ClockDrift(leader, -MAX_DRIFT_PPM));
        strikes(time, () -> strain(leader));
      }
    }

    private Fault strain(Who leader) {
      if (draw.chance(0.6)) {
        return new Fault.Isolate(leader, Way.BOTH, length(3_000));
      }
      return draw.chance(0.5)
          ? new Fault.Transfer(draw.below(nodes))
          : new Fault.Pause(leader, length(1_500));
    }

    /// May plan faults that destroy the data of the nodes that may be lost.
    ///
    /// @return whether a node is lost permanently
    private boolean losePermanently() {
      boolean any = false;
      for (int node : lost) {
        var affected = new Who.Numbered(node);
        if (draw.chance(0.2)) {
          strikes(anyTime(), () -> new Fault.BitRot(affected, away()));
          any = true;
        } else if (draw.chance(0.1)) {
          strikes(anyTime(), () -> new Fault.Wipe(affected, away()));
          any = true;
        }
      }
      return any;
    }

    /// May plan a fault that isolates the last leader after all other faults have ended. The other
    /// nodes must then elect a new leader in time (C16).
    private void isolateLastLeader() {
      if (mayLose >= 1 && draw.chance(0.5)) {
        var affected = new Who.Leader(draw.below(nodes));
        add(until + 1, new Fault.Isolate(affected, Way.BOTH, LEADER_WITHIN));
      }
    }

    private long anyTime() {
      return draw.between(from, until);
    }

    private void often(double probability, long everyMilliseconds, Maker maker) {
      if (!draw.chance(probability)) {
        return;
      }
      long mean = (long) (everyMilliseconds * MILLISECOND * draw.magnitude(0.3, 10));
      for (long time = from + draw.delay(mean); time < until; time += draw.delay(mean)) {
        strikes(time, maker);
      }
    }

    /// Adds a fault that ends before the end of the fault phase.
    private void strikes(long time, Maker maker) {
      left = until - time;
      add(time, maker.make());
    }

    private void add(long time, Fault fault) {
      faults.add(new Planned(time, fault));
    }

    private Who affected() {
      int number = draw.below(nodes);
      return draw.chance(0.3) ? new Who.Leader(number) : new Who.Numbered(number);
    }

    private long length(long milliseconds) {
      return Math.min(draw.delay(milliseconds * MILLISECOND), left);
    }

    private long away() {
      return draw.chance(0.7) ? length(100) : length(3_000);
    }

    /// Draws how long a node is absent. That is sometimes long enough for the other nodes to elect
    /// a leader, and to trim the log that the absent node needs.
    private long apart() {
      return draw.chance(0.7) ? length(500) : length(5_000);
    }

    private SimulatedDisk.Loss loss() {
      return draw.pick(List.of(SimulatedDisk.Loss.values()));
    }

    private Way way() {
      return draw.chance(0.6) ? Way.BOTH : draw.chance(0.5) ? Way.IN : Way.OUT;
    }

    private Fault crash() {
      return new Fault.Crash(affected(), draw.chance(0.7) ? draw.below(10) : 0, loss(), away());
    }

    private List<Integer> side() {
      var side = new ArrayList<Integer>();
      for (int node = 0; node < nodes; node++) {
        if (draw.chance(0.5)) {
          side.add(node);
        }
      }
      return List.copyOf(side);
    }

    private Fault partial() {
      return new Fault.Partial(
          draw.pick(List.of(Topology.values())), draw.below(nodes), length(1_500));
    }

    private Fault slowLink() {
      return new Fault.SlowLink(draw.below(nodes), draw.below(nodes), length(50), length(1_000));
    }

    private Fault narrowLink() {
      long bytesPerSecond = (long) draw.magnitude(2_000, 200_000);
      return new Fault.NarrowLink(
          draw.below(nodes), draw.below(nodes), bytesPerSecond, length(3_000));
    }

    private long throttlePeriod() {
      return draw.between(50 * MILLISECOND, 500 * MILLISECOND);
    }

    private Fault wrongAcknowledgements() {
      var how = draw.chance(0.7) ? Acknowledgements.NEVER : Acknowledgements.ALWAYS;
      return new Fault.WrongAcknowledgements(affected(), how, length(5_000));
    }

    private Conditions weather() {
      return new Conditions(
          draw.between(50_000, 2 * MILLISECOND),
          draw.chance(0.5) ? draw.magnitude(0.001, 0.2) : 0,
          draw.chance(0.5) ? draw.magnitude(0.001, 0.5) : 0,
          draw.chance(0.5) ? 3_000 * MILLISECOND : MILLISECOND,
          draw.chance(0.3) ? draw.magnitude(0.0001, 0.01) : 0);
    }
  }
}
