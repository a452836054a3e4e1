package io.quorate.consensus.shared;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self.Timing;
import org.jspecify.annotations.Nullable;

/// A leader's attempt to hand over to another voter. It lasts one election timeout at most.
public final class LeaderTransfer {
  private final Timing timing;
  private @Nullable ReplicaId target;
  private long endsAt;
  private boolean isTold;
  private long toldAt;

  public LeaderTransfer(Timing timing) {
    this.timing = timing;
  }

  public void begin(ReplicaId to, long now) {
    target = to;
    endsAt = now + timing.electionNanos();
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

  /// A member has answered as a follower. If the target still does so a heartbeat after the order,
  /// it has missed the order.
  public void onFollowing(ReplicaId member, long now) {
    if (member.equals(target) && now - toldAt >= timing.heartbeatNanos()) {
      isTold = false;
    }
  }

  /// Ends the attempt if its time is over.
  ///
  /// @return whether this call has ended it
  public boolean expire(long now) {
    boolean isOver = target != null && now >= endsAt;
    if (isOver) {
      target = null;
    }
    return isOver;
  }

  public long nextDeadline() {
    return target == null ? Long.MAX_VALUE : endsAt;
  }
}
