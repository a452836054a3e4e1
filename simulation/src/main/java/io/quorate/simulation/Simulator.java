package io.quorate.simulation;

import io.quorate.simulation.Simulation.Plan;
import io.quorate.simulation.Simulation.Report;
import java.util.List;

/// The kinds of runs that a plan can describe.
public enum Simulator {
  /// A [Simulation], whose members and protocol stay the same.
  FIXED,
  /// A [ChangeSimulation].
  CHANGES;

  public Report run(Plan plan, Trace trace) {
    return this == FIXED ? Simulation.run(plan, trace) : ChangeSimulation.run(plan, trace);
  }

  /// All faults that a plan draws, including omitted ones.
  public List<String> faults(Plan plan) {
    return this == FIXED ? Simulation.faults(plan) : ChangeSimulation.faults(plan);
  }
}
