package io.quorate.consensus.shared;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's attempt to transfer leadership to another voter. It lasts at most one election
/// timeout, plus the time that the entries, their acknowledgement and the request to take over are
/// queued behind other data.
public final class LeaderTransfer {
  private final Self self;
  private @Nullable ReplicaId target;
  private @Nullable BacklogDeadline end;
  private boolean isTold;
  private long toldAt;

  public LeaderTransfer(Self self) {
    this.self = self;
  }

  public void begin(ReplicaId to, long now) {
    target = to;
    end = new BacklogDeadline(self, now + self.timing().electionNanos(), 2, List.of(to));
    isTold = false;
  }

  public boolean isUnderWay() {
    return target != null;
  }

  /// Returns the voter that should take over, or null if no transfer is under way.
  public @Nullable ReplicaId target() {
    return target;
  }

  /// Returns the target of the transfer if the request to take over must still be sent to it, and
  /// null otherwise.
  public @Nullable ReplicaId untold() {
    return isTold ? null : target;
  }

  public void onTold(long now) {
    isTold = true;
    toldAt = now;
  }

  /// Notes that a member has answered as a follower. If the target of the transfer still does so a
  /// heartbeat interval after the request to take over could have arrived, it has missed that
  /// request, which must then be sent again.
  public void onFollowing(ReplicaId member, long now) {
    if (member.equals(target)
        && now - toldAt >= self.timing().heartbeatNanos() + self.links().underWayNanos(member)) {
      isTold = false;
    }
  }

  /// Ends the transfer attempt if it has timed out.
  ///
  /// @return whether this call has ended it
  public boolean expire(long now) {
    boolean isOver = end != null && end.hasPassed(now);
    if (isOver) {
      target = null;
      end = null;
    }
    return isOver;
  }

  public long nextDeadline() {
    return end == null ? Long.MAX_VALUE : end.nextCheck();
  }
}
