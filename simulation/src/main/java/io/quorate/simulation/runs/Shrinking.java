package io.quorate.simulation.runs;

import io.quorate.simulation.world.Trace;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reduces the faults of a failing run to a small set that breaks the same invariant (delta
/// debugging: Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002).
public final class Shrinking {
  private final Plan plan;
  private final String invariant;
  private int runsLeft;

  private Shrinking(Plan plan, String promise, int runs) {
    this.plan = plan;
    this.invariant = promise;
    this.runsLeft = runs;
  }

  /// Shrinks the set of faults of a failed run.
  ///
  /// @param runs the maximum number of runs to try
  /// @return the numbers of the remaining faults
  public static List<Integer> of(Report failed, int runs) {
    var violation = failed.violation();
    if (violation == null) {
      throw new IllegalArgumentException("the run did not fail");
    }
    var plan = failed.plan();
    var all = new ArrayList<Integer>();
    int drawn = Simulation.faults(plan).size();
    for (int number = 0; number < drawn; number++) {
      if (plan.kept().test(number)) {
        all.add(number);
      }
    }
    return new Shrinking(plan, violation.invariant(), runs).fewest(all);
  }

  private List<Integer> fewest(List<Integer> faults) {
    var left = faults;
    int parts = 2;
    while (left.size() >= 2 && runsLeft > 0) {
      var smaller = without(left, parts);
      if (smaller != null) {
        left = smaller;
        parts = Math.max(2, parts - 1);
      } else if (parts >= left.size()) {
        break;
      } else {
        parts = Math.min(left.size(), 2 * parts);
      }
    }
    return left.size() == 1 && fails(List.of()) ? List.of() : left;
  }

  /// Splits the faults into `parts` slices, and returns them without the first slice that is not
  /// needed to make the run fail. Returns null if every slice is needed, or if no runs are left to
  /// find out.
  private @Nullable List<Integer> without(List<Integer> faults, int parts) {
    for (int part = 0; part < parts; part++) {
      int from = faults.size() * part / parts;
      int to = faults.size() * (part + 1) / parts;
      var rest = new ArrayList<>(faults.subList(0, from));
      rest.addAll(faults.subList(to, faults.size()));
      if (fails(rest)) {
        return rest;
      }
    }
    return null;
  }

  private boolean fails(List<Integer> faults) {
    if (runsLeft-- <= 0) {
      return false;
    }
    var violation = Simulation.run(plan.keeping(faults::contains), Trace.NONE).violation();
    return violation != null && violation.invariant().equals(invariant);
  }
}
