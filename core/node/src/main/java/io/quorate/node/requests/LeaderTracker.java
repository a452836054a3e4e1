package io.quorate.node.requests;

import io.quorate.consensus.Leadership;

/// Follows who leads a group over time, to explain failed calls.
public final class LeaderTracker {
  private static final long NEVER = Long.MIN_VALUE;

  private final long electionTimeoutNanos;
  private Leadership leadership = Leadership.NONE;

  /// When the present leader was found.
  private long foundAt = NEVER;

  /// When this node last lost track of a leader.
  private long lostAt = NEVER;

  private long changes;

  public LeaderTracker(long electionTimeoutNanos) {
    this.electionTimeoutNanos = electionTimeoutNanos;
  }

  public Leadership leadership() {
    return leadership;
  }

  public boolean isKnown() {
    return leadership.leader() != null;
  }

  public long foundAt() {
    return foundAt;
  }

  /// How often a new leader was found.
  public long changes() {
    return changes;
  }

  public void onLeadership(long now, Leadership newLeadership) {
    if (isKnown()) {
      lostAt = now;
    }
    if (newLeadership.leader() != null) {
      changes++;
      foundAt = now;
    }
    leadership = newLeadership;
  }

  /// Returns the failure to report for a call that began at `start` and was sent to a leader, but
  /// got no answer. The failure tells whether this node has known no leader since then, or the
  /// leader has changed at about that time.
  CallFailure failureSince(long start) {
    if (!isKnown() && (lostAt == NEVER || lostAt < start)) {
      return CallFailure.UNKNOWN_DISCONNECTED;
    }
    boolean isRecent = isKnown() && foundAt != NEVER && foundAt > start - 2 * electionTimeoutNanos;
    return isRecent ? CallFailure.UNKNOWN_LEADER_CHANGED : CallFailure.UNKNOWN;
  }
}
