package io.quorate.consensus.shared;

import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides when a member starts an election.
///
/// - Timeouts are random, between one and two election timeouts, to avoid repeated split votes
///   (Raft thesis 3.4).
/// - Only a message from the leader resets the timer.
/// - An attempt to get elected lasts until the next timeout, which leaves time for slow networks
///   and disks.
/// - A timeout is longer by the [backlog][Links#backlogNanos] of the links, because a heartbeat or
///   a vote may wait behind data.
/// - The timer expires early if the connection to the leader breaks, or if the leader's host is
///   silent. The members then start their elections one after the other, in the order in which the
///   era lists them, so that the first one wins.
/// - With leader leases, a member starts no election while a lease may rely on it (thesis 6.4.1).
///   It waits for the lease time after each message from the leader. It also waits for that time
///   after its own start, because it does not remember when the last message came.
public final class ElectionTimer {
  /// The delay between the elections that two members start after both have lost the connection to
  /// the same leader.
  private static final long STAGGER_NANOS = 10_000_000;

  private static final long NEVER = Long.MIN_VALUE;

  private final Era era;
  private final Self self;
  private final long leaseNanos;
  private final Map<ReplicaId, Suspicion> suspects = new TreeMap<>();

  private boolean isStarted;

  /// The time at which this member's next attempt to get elected begins, unless it hears the leader
  /// before.
  private long timeout;

  /// The time at which the timer is next due: at the election timeout, or earlier.
  private long deadline;

  /// The time of the election timeout without any extension for a backlog on the links. It is
  /// `NEVER` if the timeout must not be extended.
  private long usualTimeout = NEVER;

  private long leaderHeard = NEVER;
  private long boundUntil = NEVER;

  public ElectionTimer(Era era, Self self) {
    this.era = era;
    this.self = self;
    this.leaseNanos = era.options().leaseMillis() * 1_000_000L;
  }

  /// Starts the timer at the first step after a start. Later calls do nothing.
  ///
  /// The first timeout is short: no leader is known yet, and a pre-vote does no harm.
  ///
  /// @param electsItself whether this member's own vote is a quorum
  public void start(long now, boolean electsItself) {
    if (!isStarted) {
      isStarted = true;
      long heartbeat = self.timing().heartbeatNanos();
      boolean alone = era.voters().equals(List.of(self.id()));
      boundUntil = alone ? now : now + leaseNanos;
      timeout = electsItself ? boundUntil : boundUntil + 2 * heartbeat + random(3 * heartbeat);
      deadline = timeout;
    }
  }

  /// Returns the time at which the timer is next due. A timer that has not started is due at once.
  ///
  /// @param isRunning whether this member acts on a timeout at all
  public long nextDeadline(boolean isRunning) {
    if (!isStarted) {
      return NEVER;
    }
    return isRunning ? deadline : Long.MAX_VALUE;
  }

  /// Postpones an election timeout while the messages of the leader or the voters may be queued
  /// behind other data on the links.
  ///
  /// @param leader the present leader; null during an election
  public void awaitBacklog(long now, @Nullable ReplicaId leader) {
    if (now < timeout || usualTimeout == NEVER || (leader != null && isSuspected(leader))) {
      return;
    }
    var awaited = leader == null ? era.voters() : List.of(leader);
    long end = usualTimeout + self.links().backlogNanos(awaited);
    if (now < end) {
      timeout = Math.min(end, now + self.timing().heartbeatNanos());
      deadline = timeout;
    }
  }

  /// Whether it is time to begin a new attempt to get elected, or to repeat the requests of the
  /// current attempt.
  public boolean isDue(long now) {
    return now >= deadline;
  }

  /// Whether the current attempt to get elected has timed out.
  public boolean isTimedOut(long now) {
    return now >= timeout;
  }

  /// Resets the timer to a new random timeout.
  public void restart(long now) {
    long election = self.timing().electionNanos();
    timeout = Math.max(now + election, boundUntil) + random(election);
    usualTimeout = timeout;
    deadline = timeout;
  }

  /// Expires the timer. The next attempt begins in this step, unless a message from a leader
  /// arrives in it.
  public void expire(long now) {
    timeout = Math.max(now, boundUntil);
    usualTimeout = NEVER;
    deadline = timeout;
  }

  /// Extends the current attempt to get elected by one election timeout.
  public void extend() {
    timeout += self.timing().electionNanos();
    usualTimeout = timeout;
    deadline = timeout;
  }

  /// Schedules the current attempt to get elected to continue at `time`, or at its timeout if that
  /// is earlier. It never continues while a leader lease may rely on this member.
  public void resumeAt(long time) {
    deadline = Math.min(timeout, Math.max(time, boundUntil));
  }

  /// Schedules a repetition of the attempt's requests if a broken connection caused the attempt,
  /// because other members may notice the loss of the leader a little later.
  ///
  /// @param lost the leader whose connection broke; null after a timeout
  public void repeatSoon(long now, @Nullable ReplicaId lost) {
    if (lost != null) {
      deadline = now + self.timing().heartbeatNanos() + stagger(lost);
    }
  }

  public void onLeaderMessage(long now, ReplicaId leader) {
    leaderHeard = now;
    boundUntil = now + leaseNanos;
    suspects.remove(leader);
    restart(now);
  }

  /// Expires the timer early if the leader is suspected, and restores it if the suspicion is
  /// withdrawn.
  public void onSuspicion(
      long now, ReplicaId peer, Suspicion suspicion, @Nullable ReplicaId leader) {
    if (suspicion == Suspicion.WITHDRAWN) {
      if (suspects.remove(peer) != null && peer.equals(leader)) {
        deadline = timeout;
      }
      return;
    }
    suspects.put(peer, suspicion);
    if (peer.equals(leader) && era.voters().contains(self.id())) {
      deadline = Math.min(deadline, Math.max(now, boundUntil) + stagger(peer));
    }
  }

  private long stagger(ReplicaId lost) {
    int rank = 0;
    for (var voter : era.voters()) {
      if (voter.equals(self.id())) {
        break;
      }
      rank += voter.equals(lost) ? 0 : 1;
    }
    return rank * STAGGER_NANOS + random(STAGGER_NANOS);
  }

  public boolean isSuspected(ReplicaId peer) {
    return suspects.containsKey(peer);
  }

  /// Whether the leader is not suspected, and was heard within an election timeout plus the backlog
  /// of its link.
  public boolean hearsLeader(long now, @Nullable ReplicaId leader) {
    return leader != null
        && !isSuspected(leader)
        && leaderHeard != NEVER
        && now - leaderHeard
            < self.timing().electionNanos() + self.links().backlogNanos(leader.node());
  }

  /// Why the timer expired for a member that had a leader.
  public Cause causeOfExpiry(long now, ReplicaId leader) {
    var suspicion = suspects.get(leader);
    return suspicion != null
        ? Reason.of(suspicion).cause(leader)
        : new Cause(Reason.ELECTION_TIMEOUT, leader, now - leaderHeard);
  }

  /// Whether a leader lease may still rely on this member not to start an election.
  public boolean isBound(long now) {
    return now < boundUntil;
  }

  private long random(long bound) {
    return self.random().nextLong(bound);
  }
}
