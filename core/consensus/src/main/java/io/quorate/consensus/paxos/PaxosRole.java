package io.quorate.consensus.paxos;

import io.quorate.consensus.ReplicaId;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The role of a member as a proposer, with the data of that role only. Every voter is also an
/// acceptor, and every member a learner.
sealed interface PaxosRole permits PaxosRole.Follower, PaxosRole.Asking, Phase1, PaxosLeader {
  /// The role of a member that follows another proposer.
  ///
  /// @param leader the leader under the promised ballot; null until it is heard
  record Follower(@Nullable ReplicaId leader) implements PaxosRole {}

  /// The role of a member in the pre-vote: it asks whether the other members hear no leader either.
  ///
  /// @param suspected the leader whose connection broke; null after a timeout
  record Asking(long attempt, Set<ReplicaId> silent, @Nullable ReplicaId suspected)
      implements PaxosRole {
    Asking(long attempt, @Nullable ReplicaId suspected) {
      this(attempt, new TreeSet<>(), suspected);
    }
  }
}
