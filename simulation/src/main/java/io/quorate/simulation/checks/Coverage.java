package io.quorate.simulation.checks;

import java.util.Map;
import java.util.TreeMap;

/// Counts important situations. Tests fail if they no longer occur.
public final class Coverage {
  private final Map<String, Integer> counts = new TreeMap<>();

  /// It has happened.
  public void record(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  public Map<String, Integer> counts() {
    return counts;
  }
}
