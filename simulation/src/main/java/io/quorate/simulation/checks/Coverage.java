package io.quorate.simulation.checks;

import java.util.Map;
import java.util.TreeMap;

/// Counts how often important situations occur in a simulation. Tests fail if such a situation no
/// longer occurs.
public final class Coverage {
  private final Map<String, Integer> counts = new TreeMap<>();

  /// Counts one occurrence of the named situation.
  public void record(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  public Map<String, Integer> counts() {
    return counts;
  }
}
