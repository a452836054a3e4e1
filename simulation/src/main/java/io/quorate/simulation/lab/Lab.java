package io.quorate.simulation.lab;

import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.watch.ViolationException;
import io.quorate.simulation.world.Trace;
import java.util.List;

/// Executes and records the runs of the lab.
public final class Lab {
  /// The most steps in one recording of a seed, which keeps it at a few megabytes.
  private static final int MAX_STEPS = 20_000;

  private static final long MICROSECOND = 1_000;

  /// Everything that determines a run, except for its protocol.
  ///
  /// @param until the length of the run in microseconds
  public record Setup(Scene scene, long seed, int nodes, List<Action.Timed> actions, long until) {}

  private Lab() {}

  /// Runs a scene. A run with further actions is the same up to the first of them.
  public static Recording run(Setup setup, String protocol) {
    var stage = new Stage(setup.seed, setup.nodes, protocol);
    setup.scene.begin(stage);
    for (var timed : setup.actions) {
      stage.cluster.at(
          Stage.ORIGIN + timed.at() * MICROSECOND + 1, () -> stage.perform(timed.action()));
    }
    var violation = "";
    try {
      stage.cluster.runUntil(Stage.ORIGIN + setup.until * MICROSECOND);
    } catch (ViolationException e) {
      violation = e.invariant() + ": " + e.getMessage();
    }
    return stage.recorder.finish(protocol, violation, stage.clients.calls());
  }

  /// Runs a plan of the simulator to its end, and records a part of it.
  ///
  /// @param from the beginning of that part in microseconds
  public static Recording replay(Plan plan, long from) {
    return replay(plan, from, MAX_STEPS);
  }

  static Recording replay(Plan plan, long from, int maxSteps) {
    var recorder = new Recorder(0, from, maxSteps);
    recorder.tellLives();
    var found = Simulation.run(plan, Trace.seenBy(recorder)).violation();
    var violation = found == null ? "" : found.invariant() + ": " + found.what();
    if (found != null) {
      recorder.onFault("The run violates the invariant " + violation);
    }
    return recorder.finish(plan.protocol().name(), violation, List.of());
  }
}
