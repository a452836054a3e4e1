package io.quorate.consensus;

import org.jspecify.annotations.Nullable;

/// The leadership that a member knows.
///
/// @param leader null if no leader is known
/// @param term the number of the leadership: Raft's term, Zab's epoch, or the number of a Paxos
///   ballot
public record Leadership(@Nullable ReplicaId leader, long term) {
  public static final Leadership NONE = new Leadership(null, 0);

  public boolean isLedBy(ReplicaId id) {
    return id.equals(leader);
  }
}
