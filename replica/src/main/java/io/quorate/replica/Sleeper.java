package io.quorate.replica;

import io.quorate.consensus.Era;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import java.util.List;
import java.util.function.LongSupplier;

/// Puts a replica to sleep when its group has nothing to do. While it sleeps, it takes no step and
/// sends nothing.
///
/// The leader falls asleep when every other member holds all entries or is down, and tells them so.
/// The clock of a consensus machine stands still during its sleep. So a woken leader still leads,
/// and woken followers have just heard it.
///
/// Requests, messages and changes of links wake a replica. [Liveness] stands in for the heartbeats:
///
/// - A follower wakes up when its leader is down.
/// - A leader wakes up when it has lost its quorum, or when a member returns that it has left
///   behind.
///
/// A follower that wakes up or cannot sleep wakes its leader. If a message about sleep is lost, the
/// election timeout of a follower wakes the others.
///
/// A group with leader leases never sleeps, because they need real time.
final class Sleeper {
  /// Election timeouts without a change, after which the leader falls asleep.
  private static final int PATIENCE_TIMEOUTS = 3;

  private static final long AWAKE = Long.MAX_VALUE;

  private final Self self;
  private final LongSupplier clock;
  private final Liveness liveness;

  private long asleepSince = AWAKE;
  private long lastInput;

  Sleeper(Self self, LongSupplier clock, Liveness liveness) {
    this.self = self;
    this.clock = clock;
    this.liveness = liveness;
    this.lastInput = clock.getAsLong();
  }

  boolean isAsleep() {
    return asleepSince != AWAKE;
  }

  /// Something other than a heartbeat has happened.
  void onInput() {
    lastInput = clock.getAsLong();
  }

  /// Whether something other than a heartbeat has happened lately.
  boolean isPatient(long now) {
    return now - lastInput < PATIENCE_TIMEOUTS * self.timing().electionNanos();
  }

  /// Whether all members that are up hold all entries, as the leader knows them.
  boolean isComplete(Status status, long applied, Era era) {
    var up = othersUp(era).stream().map(ReplicaId::node).toList();
    boolean areAllUp = up.size() == era.members().size() - 1;
    return status.decided() == status.last()
        && applied == status.last()
        && up.stream().allMatch(node -> isCurrent(node, status))
        && (areAllUp || (hasQuorum(era) && up.stream().allMatch(liveness::sleepsThroughOutages)));
  }

  /// The other members, except for those that are down.
  List<ReplicaId> othersUp(Era era) {
    return era.members().stream()
        .filter(member -> !member.equals(self.id()) && !liveness.isDown(member.node()))
        .toList();
  }

  /// Whether the replica on a node follows this leader and holds all its entries.
  boolean isCurrent(long node, Status status) {
    return status.peers().stream()
        .anyMatch(peer ->
            peer.id().node() == node
                && peer.matched() == status.last()
                && peer.silenceNanos() < self.timing().electionNanos());
  }

  /// Whether the voters that are up can decide entries.
  boolean hasQuorum(Era era) {
    return Quorum.of(era).decides(voter -> !liveness.isDown(voter.node()));
  }

  /// Whether a follower holds the same as its sleeping leader.
  static boolean matches(
      ReplicaMessage.Sleep sleep, ReplicaId from, Leadership leadership, long applied) {
    return leadership.isLedBy(from)
        && leadership.term() == sleep.term()
        && applied == sleep.decided();
  }

  void sleep() {
    asleepSince = clock.getAsLong();
  }

  /// @return how long the replica has slept
  long wake() {
    long slept = clock.getAsLong() - asleepSince;
    asleepSince = AWAKE;
    onInput();
    return slept;
  }
}
