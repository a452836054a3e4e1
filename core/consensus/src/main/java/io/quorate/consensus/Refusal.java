package io.quorate.consensus;

/// Why a proposal was rejected.
public enum Refusal {
  /// This member is not the leader.
  NOT_LEADER,
  /// The leader is transferring leadership.
  TRANSFERRING,
  /// The undecided entries have reached their size limit.
  FULL,
  /// The era is ending.
  ENDING
}
