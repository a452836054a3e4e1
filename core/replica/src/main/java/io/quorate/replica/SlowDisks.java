package io.quorate.replica;

import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.Liveness;
import java.util.List;

/// Adapts a replica's timeouts if the disks of its group are slow, because slow service is better
/// than none. A disk counts as hanging only if it is much slower than the disks of a quorum. And
/// while no leader is known, the election timers run slower, so that an election has time for the
/// flushes that it needs.
final class SlowDisks {
  /// A disk counts as hanging only if it takes this many times as long as the disks of a quorum.
  private static final int SLOWER_THAN_OTHERS = 3;

  /// The number of consecutive journal flushes that an election needs. Each of them may have to
  /// wait for an earlier flush.
  private static final int ELECTION_FLUSHES = 4;

  private static final int MAX_STRETCH = 12;

  /// While the election timers are slowed down, they still advance by at least this much in each
  /// update, so that they reach their deadline.
  private static final long MIN_STEP_NANOS = 1_000_000;

  private final ReplicaId self;
  private final Liveness liveness;
  private final long timeoutNanos;

  private boolean isStretching;
  private long stretchedUntil;

  SlowDisks(ReplicaId self, Liveness liveness, long electionTimeoutNanos) {
    this.self = self;
    this.liveness = liveness;
    this.timeoutNanos = electionTimeoutNanos;
  }

  /// How long this replica's disk may take before it counts as much slower than the disks of the
  /// other voters.
  long usualNanos(List<ReplicaId> voters) {
    if (!liveness.hasSlowDisks()) {
      return 0;
    }
    var delays = delaysOf(voters.stream().filter(voter -> !voter.equals(self)).toList());
    return SLOWER_THAN_OTHERS * delays[Math.min(voters.size() / 2, delays.length - 1)];
  }

  private long[] delaysOf(List<ReplicaId> voters) {
    return voters.stream()
        .mapToLong(voter -> liveness.diskDelayNanos(voter.node()))
        .sorted()
        .toArray();
  }

  /// Returns how much of the time since the last call should be subtracted from the consensus
  /// machine's clock, to slow its timers down. The result is 0 while a leader is known, so this
  /// never prolongs a leader lease.
  long pausedNanos(long now, List<ReplicaId> voters, boolean isLed) {
    long elapsed = isStretching ? now - stretchedUntil : 0;
    long stretch = isLed || !liveness.hasSlowDisks() ? 1 : stretchOf(voters);
    isStretching = stretch > 1;
    stretchedUntil = now;
    return Math.max(0, elapsed - Math.max(elapsed / stretch, MIN_STEP_NANOS));
  }

  private long stretchOf(List<ReplicaId> voters) {
    var delays =
        delaysOf(voters.stream().filter(voter -> liveness.isReachable(voter.node())).toList());
    int slowestNeeded = voters.size() / 2;
    return slowestNeeded < delays.length
        ? Math.clamp(ELECTION_FLUSHES * delays[slowestNeeded] / timeoutNanos, 1, MAX_STRETCH)
        : 1;
  }
}
