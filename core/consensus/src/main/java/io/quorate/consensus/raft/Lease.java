package io.quorate.consensus.raft;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// A leader lease (thesis 6.4.1): how long a leader may answer reads alone, because no other leader
/// can have been elected yet.
///
/// Voters keep the following promise even if they suspect the leader (see
/// [ElectionTimer][io.quorate.consensus.shared.ElectionTimer]). A voter that hears its leader at
/// time h of its own clock starts no election and grants no vote before h + L, where L is the era's
/// `leaseMillis`. Only a leadership transfer releases voters earlier. Before a transfer, the leader
/// gives up its lease for the rest of its term, because the transfer message may be delayed.
///
/// Proof of the duration. The leader begins a heartbeat round at time t₀ of its own clock, and
/// enough voters to confirm a read answer it. Each of them heard the leader after t₀, and a later
/// leader needs the vote of at least one of them. All clocks run at a rate between 1 - ρ and 1 + ρ
/// of true time, where ρ is the era's `leaseDriftPpm`. A voter's clock takes at least L / (1 + ρ)
/// of true time to reach h + L. The leader's clock takes at most D / (1 - ρ) to reach t₀ + D. So no
/// other leader is elected before t₀ + D on the leader's clock if
///
///     D / (1 - ρ)  ≤  L / (1 + ρ),     that is     D  ≤  L (1 - ρ) / (1 + ρ).
///
/// Here D = L (1 - 2ρ). This is less, since (1 - 2ρ)(1 + ρ) = 1 - ρ - 2ρ² < 1 - ρ.
///
/// The time that is compared with t₀ + D is read after the read request arrived
/// ([io.quorate.consensus.Consensus#step]). So a leader that is paused after it has read its clock
/// answers late, but not with stale data.
final class Lease {
  private static final long NEVER = Long.MIN_VALUE;
  private static final long MILLION = 1_000_000;

  private final long lasts;
  private final long renewal;

  /// The number of the oldest heartbeat round that a quorum has not confirmed yet, and the time at
  /// which it began.
  private long round;

  private long began;
  private boolean underWay;

  private long ends = NEVER;
  private boolean givenUp;

  /// Creates the lease of a new leader.
  ///
  /// @param renewal the interval between the heartbeat rounds that renew the lease, in nanoseconds
  Lease(Era era, long renewal) {
    // The lease duration is L (1 - 2ρ). Multiplying milliseconds by parts per million gives
    // nanoseconds.
    this.lasts = era.options().leaseMillis() * (MILLION - 2L * era.options().leaseDriftPpm());
    this.renewal = renewal;
    this.began = NEVER;
  }

  /// Whether the leader must begin a new heartbeat round to renew the lease.
  boolean needsRound(long now) {
    return lasts > 0 && !givenUp && !underWay && (began == NEVER || now - began >= renewal);
  }

  /// Notes that the leader has begun a heartbeat round. All messages that it sends later belong to
  /// that round.
  void onRoundBegan(long begun, long now) {
    if (!underWay) {
      underWay = true;
      round = begun;
      began = now;
    }
  }

  /// Extends the lease if enough voters have answered the pending heartbeat round.
  ///
  /// @param followed tells for a round which members have answered it or a later one
  void confirm(Quorum quorum, LongFunction<Predicate<ReplicaId>> followed) {
    if (underWay && quorum.confirmsRead(followed.apply(round))) {
      underWay = false;
      ends = began + lasts;
    }
  }

  /// Whether the lease is valid at this time of the leader's clock.
  boolean holds(long now) {
    return !givenUp && now < ends;
  }

  /// Ends the lease for the rest of the term. The leader must do so before a leadership transfer
  /// releases the voters from their promise not to vote.
  void giveUp() {
    givenUp = true;
  }
}
