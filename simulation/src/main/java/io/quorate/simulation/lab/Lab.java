package io.quorate.simulation.lab;

import io.quorate.simulation.checks.ViolationException;
import io.quorate.simulation.runs.Plan;
import io.quorate.simulation.runs.Simulation;
import io.quorate.simulation.world.Trace;
import java.util.List;

/// Executes and records the runs of the lab.
///
/// A message between nodes takes 10 ms, a forced write about 0.05 ms, and clients have no delay.
/// Heartbeats are 100 ms apart, and the election timeout is one second. So that the protocols
/// themselves can be seen at work, only that timeout notices a silent host, and the nodes measure
/// their lags only once a node is slowed down.
public final class Lab {
  /// The maximum number of steps in one recording of a seed, which keeps the recording at a few
  /// megabytes.
  private static final int MAX_STEPS = 20_000;

  private static final long MICROSECOND = 1_000;

  /// Everything that determines a run, except for its protocol.
  ///
  /// @param until the length of the run in microseconds
  public record Setup(Scene scene, long seed, int nodes, List<Action.Timed> actions, long until) {
    /// Returns the default setup of a scene, without any actions of the user.
    public static Setup of(Scene scene) {
      return new Setup(scene, 1, scene.nodes(), List.of(), scene.millis() * 1_000L);
    }
  }

  private Lab() {}

  /// Runs a scene with the user's actions. Up to the first action, the run is the same as without
  /// any. From there on it has no explanatory notes, because they may no longer be true.
  public static Recording run(Setup setup, String protocol) {
    return run(setup, protocol, true);
  }

  /// Runs a scene with its default setup, and continues even if an invariant is violated. With
  /// deliberately broken code (a mutant), this shows what the violation does to the data.
  public static Recording runUnchecked(Scene scene) {
    return run(Setup.of(scene), scene.protocols().getFirst(), false);
  }

  private static Recording run(Setup setup, String protocol, boolean isChecked) {
    var stage = new Stage(setup.seed, setup.nodes, protocol, isChecked);
    if (setup.scene.style() == Scene.Style.PROPOSERS) {
      stage.recorder.tellOfProposersOnly();
    }
    setup.scene.write(stage);
    for (var timed : setup.actions) {
      stage.cluster.at(
          Stage.ORIGIN + timed.at() * MICROSECOND + 1,
          () -> {
            if (!(timed.action() instanceof Action.Drop drop) || drop.protocol().equals(protocol)) {
              stage.script.silence();
              stage.perform(timed.action());
            }
          });
    }
    try {
      stage.runUntil(setup.until);
      return stage.finish("");
    } catch (ViolationException e) {
      return stage.finish(e.invariant() + ": " + e.getMessage());
    }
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
    return recorder.finish(plan.protocol().name(), violation);
  }
}
