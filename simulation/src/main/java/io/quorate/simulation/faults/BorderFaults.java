package io.quorate.simulation.faults;

import io.quorate.simulation.faults.Fault.Way;
import io.quorate.simulation.faults.Fault.Who;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedDisk;
import io.quorate.simulation.world.World;
import java.util.List;

/// Injects a fault into a node just after it has journaled or decided a stop-sign, the entry that
/// ends an era (a configuration of a group). The transition between two eras lasts about a
/// millisecond, so faults at random times seldom hit it.
public final class BorderFaults {
  private static final long MILLISECOND = 1_000_000;

  private final World world;
  private final Faults faults;
  private final Draw draw;
  private final double probability;

  public BorderFaults(World world, Faults faults, Draw draw) {
    this.world = world;
    this.faults = faults;
    this.draw = draw;
    this.probability = draw.chance(0.6) ? draw.magnitude(0.02, 0.3) : 0;
  }

  /// Injects faults at stop-signs from now until the given time.
  public void begin(long until) {
    world.whenStopSign(host -> {
      if (draw.chance(probability)) {
        var fault = faultOf(new Who.Numbered(world.hosts().indexOf(host)));
        long at = world.timeline().now() + draw.below(MILLISECOND / 2);
        if (at < until) {
          world.timeline().at(at, () -> faults.strike(fault));
        }
      }
    });
  }

  private Fault faultOf(Who who) {
    var loss = draw.pick(List.of(SimulatedDisk.Loss.values()));
    long length = draw.delay((draw.chance(0.7) ? 50 : 1_500) * MILLISECOND);
    return switch (draw.below(10)) {
      case 0 -> new Fault.PowerLoss(loss, length);
      case 1, 2, 3 -> new Fault.Isolate(who, draw.pick(List.of(Way.values())), length);
      case 4 -> new Fault.HangingDisk(who, length);
      default -> new Fault.Crash(who, draw.below(3), loss, length);
    };
  }
}
