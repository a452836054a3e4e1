package io.quorate.consensus.raft;

import io.quorate.consensus.ReplicaId;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The role of a member, with the data of that role only.
sealed interface RaftRole
    permits RaftRole.Follower, RaftRole.PreCandidate, RaftRole.Candidate, RaftLeader {
  /// The role of a follower.
  ///
  /// @param leader the leader of the term; null until this member has heard from it
  record Follower(@Nullable ReplicaId leader) implements RaftRole {}

  /// The role of a member during its pre-vote, in which it asks whether an election would succeed
  /// (thesis 9.6).
  ///
  /// @param suspected the leader whose connection broke; null after a timeout
  /// @param candidacy the candidacy in the current term, if any: late votes may still win it
  record PreCandidate(
      long attempt,
      Set<ReplicaId> granted,
      @Nullable ReplicaId suspected,
      @Nullable Candidate candidacy)
      implements RaftRole {
    PreCandidate(long attempt, @Nullable ReplicaId suspected, @Nullable Candidate candidacy) {
      this(attempt, new TreeSet<>(), suspected, candidacy);
    }
  }

  /// The role of a candidate, which requests votes in its term.
  ///
  /// @param suspected the leader whose connection broke; null after a timeout
  record Candidate(Set<ReplicaId> granted, Set<ReplicaId> refused, @Nullable ReplicaId suspected)
      implements RaftRole {
    Candidate(@Nullable ReplicaId suspected) {
      this(new TreeSet<>(), new TreeSet<>(), suspected);
    }
  }
}
