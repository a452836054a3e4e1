package io.quorate.node;

import io.quorate.replica.Replica;

/// Decides the [Fitness] of one replica. A short stall does not make a replica unfit, because
/// clients that move to another node lose their streams and their places in queues.
final class FitnessJudge {
  /// The number of election timeouts without an answer after which a disk counts as hanging.
  /// Leadership already moves after one timeout.
  static final int HANG_TIMEOUTS = 3;

  /// The number of election timeouts within which a quorum is expected to elect a leader.
  private static final int LEADERLESS_TIMEOUTS = 4;

  private static final int BEHIND_TIMEOUTS = 2;

  private final Replica<?> replica;
  private final long timeoutNanos;

  private Fitness fitness = Fitness.FIT;
  private boolean hasLookedBefore;
  private long lastLedAt;
  private long lastSlowAt;

  FitnessJudge(Replica<?> replica, long electionTimeoutNanos) {
    this.replica = replica;
    this.timeoutNanos = electionTimeoutNanos;
  }

  Fitness fitness() {
    return fitness;
  }

  /// Marks the replica as gone for good.
  ///
  /// @return whether the fitness has changed
  boolean markGone() {
    return become(Fitness.GONE);
  }

  /// Records that a leader was known until now. That also covers a time in which the replica has
  /// slept, and so was not checked.
  void onLed(long now) {
    lastLedAt = now;
  }

  /// Evaluates the fitness of the replica anew.
  ///
  /// @return whether the fitness has changed
  boolean look(long now, boolean isLed, boolean isCorrupt, boolean awaitsDefault) {
    if (isLed || !hasLookedBefore) {
      hasLookedBefore = true;
      lastLedAt = now;
    }
    boolean isBehind = replica.behindNanos(now) > BEHIND_TIMEOUTS * timeoutNanos;
    if (fitness == Fitness.GONE) {
      return false;
    } else if (hangs(now)) {
      return become(Fitness.DISK_HANGS);
    } else if (!replica.isFollowing()) {
      return become(Fitness.DISK_FULL);
    } else if (now - lastLedAt > LEADERLESS_TIMEOUTS * timeoutNanos) {
      return become(Fitness.NO_QUORUM);
    } else if (awaitsDefault) {
      return become(Fitness.AWAITS_DEFAULT);
    } else if (isCorrupt) {
      return become(Fitness.CORRUPT);
    }
    return become(isBehind ? Fitness.BEHIND : Fitness.FIT);
  }

  /// Whether the disk counts as hanging. A disk that has hung must be fast for a while before it
  /// counts as sound again. Otherwise a disk that takes seconds for each flush would count as sound
  /// at the start of each flush.
  private boolean hangs(long now) {
    if (replica.diskDelayNanos(now) > timeoutNanos / 2) {
      lastSlowAt = now;
    }
    return fitness == Fitness.DISK_HANGS
        ? now - lastSlowAt < timeoutNanos
        : replica.hasHungFor(now, HANG_TIMEOUTS);
  }

  private boolean become(Fitness now) {
    boolean isChange = now != fitness;
    fitness = now;
    return isChange;
  }
}
