package io.quorate.consensus.zab;

/// The phases of the protocol (DSN 2011, section IV; Medeiros, section 3).
enum Phase {
  /// Phase 0: finds a prospective leader.
  ELECTION("election"),
  /// Phase 1: agrees on a new epoch, above all that a quorum has accepted.
  DISCOVERY("discovery"),
  /// Phase 2: brings followers to the leader's history.
  SYNCHRONIZATION("synchronization"),
  /// Phase 3: proposes entries, and commits those that a quorum holds.
  BROADCAST("broadcast");

  final String word;

  Phase(String word) {
    this.word = word;
  }
}
