package io.quorate.node.settings;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.peers.Members;
import java.util.ArrayList;
import java.util.List;

/// The settings with which a new cluster begins.
///
/// @param protocol the name of the consensus protocol
/// @param learners nodes that follow, but do not vote
/// @param options the options that all members share
public record FirstEra(String protocol, List<Long> learners, Era.Options options) {
  public FirstEra {
    learners = List.copyOf(learners);
  }

  /// All nodes vote, with default options.
  public static FirstEra of(String protocol) {
    return new FirstEra(protocol, List.of(), Era.Options.DEFAULT);
  }

  /// Checks that these nodes could agree in this era.
  ///
  /// @throws IllegalArgumentException with a sentence that says why, and what to choose
  public void requirePossible(Members members) {
    Protocols.named(protocol).requirePossible(among(members));
  }

  /// Checks that these nodes may begin a cluster in this era. A cluster that an earlier version
  /// began in it may go on.
  ///
  /// @throws IllegalArgumentException with a sentence that says why, and what to choose
  public void requireMayBegin(Members members) {
    Protocols.named(protocol).requireMayBegin(among(members));
  }

  boolean isVoter(long node) {
    return !learners.contains(node);
  }

  /// The era with these nodes as its members.
  public Era among(Members members) {
    var voting = new ArrayList<ReplicaId>();
    var learning = new ArrayList<ReplicaId>();
    for (long node : members.nodes().keySet()) {
      (isVoter(node) ? voting : learning).add(new ReplicaId(node, 1));
    }
    return Era.first(protocol, voting, learning, options);
  }
}
