package io.quorate.simulation.runs;

import io.quorate.simulation.world.Draw;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How a run uses placement.
///
/// @param isRedundant whether no group asks for fewer than three replicas. Only then may a disk be
///   lost
/// @param deadAfter nanoseconds after which the replicas of a node that is down are replaced
/// @param replicas the initial number of replicas of each group other than `default`; 0 for a group
///   that is not placed
record Placing(boolean isRedundant, long deadAfter, Map<String, Integer> replicas) {
  private static final long MILLISECOND = 1_000_000;

  /// A timeout for dead nodes that is longer than a run, so that no node is ever declared dead.
  private static final long NEVER_DEAD = 3_600_000 * MILLISECOND;

  /// Returns how long the run watches a cluster at rest, which must not move a replica during that
  /// time.
  long restNanos() {
    return (deadAfter == NEVER_DEAD ? 0 : deadAfter) + 2_000 * MILLISECOND;
  }

  static Placing draw(Draw draw, List<String> groups) {
    boolean isRedundant = draw.chance(0.6);
    var replicas = new TreeMap<String, Integer>();
    for (var group : groups) {
      if (!group.equals(GroupEntry.DEFAULT)) {
        replicas.put(group, someReplicas(draw, isRedundant));
      }
    }
    long deadAfter = (long) (draw.magnitude(200, 3_000) * MILLISECOND);
    return new Placing(isRedundant, draw.chance(0.3) ? NEVER_DEAD : deadAfter, replicas);
  }

  /// Draws a number of replicas: mostly 3, and sometimes 0, which ends the placement of a group.
  int someReplicas(Draw draw) {
    return someReplicas(draw, isRedundant);
  }

  private static int someReplicas(Draw draw, boolean isRedundant) {
    if (draw.chance(0.5)) {
      return 3;
    }
    return draw.chance(0.2) ? 0 : isRedundant ? 3 + draw.below(3) : 1 + draw.below(5);
  }
}
