package io.quorate.simulation.era;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Era;
import io.quorate.node.Group;
import java.util.ArrayList;
import java.util.List;

/// Records the true time at which the first replica learnt each decision of a group, and checks the
/// invariants that local reads rely on.

final class DecisionTimes {
  /// The true time at which an entry was first decided.
  ///
  /// @param safeUntil no replica may apply the entry before this time
  private record Decision(long at, long safeUntil) {}

  private final int group;

  /// The first decision of each entry, in the order of the log, beginning with index 1.
  private final List<Decision> decisions = new ArrayList<>();

  DecisionTimes(int group) {
    this.group = group;
  }

  /// Records that a replica has decided an entry, and keeps the earliest time. A later report may
  /// have an earlier time, because a busy host's time is ahead of the world's.
  void onDecided(long index, Era era, long trueTime) {
    // The check requires slightly less than the era's apply delay, because a clock may be 1 % fast,
    // and rounds its readings.
    long leastDelay = era.options().applyDelayNanos() * 100 / 101 - 1_000;
    var decision =
        new Decision(
            trueTime, era.options().hasLocalReads() ? trueTime + leastDelay : Long.MIN_VALUE);
    if (index > decisions.size()) {
      decisions.add(decision);
    } else if (trueTime < of(index).at) {
      decisions.set((int) index - 1, decision);
    }
  }

  private Decision of(long index) {
    return decisions.get((int) index - 1);
  }

  /// Checks that no replica applies an entry until the era's delay for local reads has passed since
  /// the entry was first decided (LR2).
  void checkDelay(long node, long appliedBefore, long applied, long trueTime) {
    for (long index = appliedBefore + 1; index <= applied; index++) {
      check(
          trueTime >= of(index).safeUntil,
          "LR2",
          "node %x has applied entry %d of group %d only %d ns after its decision",
          node,
          index,
          group,
          trueTime - of(index).at);
    }
  }

  /// Checks that a read barrier covers each entry that any replica knew as decided when the barrier
  /// began (LR1). Also checks that a replica is ready for local reads only while no replica may
  /// apply an entry that this one lacks (LR3).
  void checkBarrier(long node, Group<?> reader, long trueTime) {
    long next = reader.replica().applied() + 1;
    if (next > decisions.size() || reader.isStopped() || reader.barrierAgeNanos().isEmpty()) {
      return;
    }
    long age = reader.barrierAgeNanos().getAsLong();
    var lacking = of(next);
    check(
        lacking.at >= trueTime - age,
        "LR1",
        "node %x lacks entry %d of group %d, which was decided %d ns before its barrier began",
        node,
        next,
        group,
        trueTime - age - lacking.at);
    check(
        reader.stateAgeNanos().getAsLong() > 0
            || trueTime <= Math.max(lacking.at, lacking.safeUntil),
        "LR3",
        "node %x would read locally without entry %d of group %d, which was decided %d ns ago",
        node,
        next,
        group,
        trueTime - lacking.at);
  }
}
