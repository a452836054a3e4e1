package io.quorate.consensus.shared;

import io.quorate.consensus.Links;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.Collection;

/// The deadline of a wait for other members. It is postponed while their messages may be queued in
/// a [backlog][Links#backlogNanos] on the links.
public final class BacklogDeadline {
  private final Self self;
  private final int roundTrips;
  private final Collection<ReplicaId> awaited;
  private final long usualEnd;
  private long checkAt;

  /// Creates a deadline for the answers of the `awaited` members.
  ///
  /// @param usualEnd the deadline if there is no backlog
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

  /// Returns the time at which [#hasPassed] should be called next.
  public long nextCheck() {
    return checkAt;
  }

  /// Returns a deadline that passes no later than `end` if the links have no backlog. Returns this
  /// deadline if it already meets that condition.
  public BacklogDeadline atMost(long end) {
    return end < usualEnd ? new BacklogDeadline(self, end, roundTrips, awaited) : this;
  }
}
