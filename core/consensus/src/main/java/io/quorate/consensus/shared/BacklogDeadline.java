package io.quorate.consensus.shared;

import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.Collection;

/// The end of a wait for other members. It is postponed while their messages may wait in a
/// [backlog][Links#backlogNanos].
public final class BacklogDeadline {
  private final Self self;
  private final int roundTrips;
  private final Collection<ReplicaId> awaited;
  private final long usualEnd;
  private long checkAt;

  /// @param usualEnd the end without a backlog
  /// @param roundTrips how many exchanges the wait needs, one after the other
  public BacklogDeadline(Self self, long usualEnd, int roundTrips, Collection<ReplicaId> awaited) {
    this.self = self;
    this.roundTrips = roundTrips;
    this.awaited = awaited;
    this.usualEnd = usualEnd;
    this.checkAt = usualEnd;
  }

  public boolean hasPassed(long now) {
    if (now >= checkAt) {
      // The backlog ends early if a member fails, so the backlog is read again after each heartbeat
      // interval.
      long end = usualEnd + roundTrips * self.links().backlogNanos(awaited);
      checkAt = Math.min(end, now + self.timing().heartbeatNanos());
    }
    return now >= checkAt;
  }

  /// When to ask [#hasPassed] next.
  public long nextCheck() {
    return checkAt;
  }

  /// The same deadline, or an earlier one that ends at this time without a backlog.
  public BacklogDeadline atMost(long end) {
    return end < usualEnd ? new BacklogDeadline(self, end, roundTrips, awaited) : this;
  }
}
