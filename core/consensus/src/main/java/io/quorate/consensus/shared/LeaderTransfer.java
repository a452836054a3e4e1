package io.quorate.consensus.shared;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's attempt to hand over to another voter. It lasts at most one election timeout, plus
/// the time that the entries, their acknowledgement and the order to take over wait behind other
/// data.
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

  /// Null unless a transfer is under way.
  public @Nullable ReplicaId target() {
    return target;
  }

  /// The target, if it needs the order to take over. Otherwise null.
  public @Nullable ReplicaId untold() {
    return isTold ? null : target;
  }

  public void onTold(long now) {
    isTold = true;
    toldAt = now;
  }

  /// A member has answered as a follower. If the target still answers as a follower a heartbeat
  /// after the order to take over could have arrived, it has missed that order.
  public void onFollowing(ReplicaId member, long now) {
    if (member.equals(target)
        && now - toldAt >= self.timing().heartbeatNanos() + self.links().underWayNanos(member)) {
      isTold = false;
    }
  }

  /// Ends the attempt if its time is over.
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
