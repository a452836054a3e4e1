package io.quorate.consensus;

/// Why a proposal was rejected.
public enum Refusal {
  /// This member is not the leader.
  NOT_LEADER,
  /// The leader is transferring leadership.
  TRANSFERRING,
  /// The limit for undecided bytes is reached.
  FULL,
  /// The era is ending.
  ENDING
}
