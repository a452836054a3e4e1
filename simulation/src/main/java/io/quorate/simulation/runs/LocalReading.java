package io.quorate.simulation.runs;

import io.quorate.api.quorate.SwitchGroupRequest;
import io.quorate.simulation.faults.Fault;
import io.quorate.simulation.faults.Planned;
import io.quorate.simulation.world.Draw;
import io.quorate.simulation.world.SimulatedCluster;

/// The random choices and the limits for a run with local reads.
final class LocalReading {
  /// The largest clock drift that local reads tolerate, in parts per million.
  private static final long MAX_DRIFT_PPM = 10_000;

  private LocalReading() {}

  /// Draws a delay for local reads. It is at most 200 ms, because longer delays would leave too few
  /// writes in a run.
  static int delayMillis(Draw draw) {
    return (int) draw.magnitude(2, 200);
  }

  /// Turns local reads on in all groups but `default`.
  static void begin(SimulatedCluster cluster, Draw draw) {
    cluster.groups().stream()
        .skip(1)
        .map(group ->
            SwitchGroupRequest.newBuilder().setName(group).setLocalReadsMillis(delayMillis(draw)))
        .map(request -> cluster.calls.switchGroup(cluster.serving(), request))
        .toList()
        .forEach(cluster.calls::await);
  }

  /// Limits a planned clock drift to what local reads tolerate. Half of the drifting clocks are
  /// then exactly at that limit.
  static Planned withinAssumption(Planned planned) {
    return planned.fault() instanceof Fault.ClockDrift(var affected, long ppm)
        ? new Planned(
            planned.time(),
            new Fault.ClockDrift(affected, Math.clamp(ppm, -MAX_DRIFT_PPM, MAX_DRIFT_PPM)))
        : planned;
  }
}
