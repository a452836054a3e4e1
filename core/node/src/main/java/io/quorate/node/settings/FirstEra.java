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

  /// Returns a first era with the given protocol and default options, in which all nodes vote.
  public static FirstEra of(String protocol) {
    return new FirstEra(protocol, List.of(), Era.Options.DEFAULT);
  }

  /// Checks that the given nodes could reach consensus with this era's protocol and options.
  ///
  /// @throws IllegalArgumentException with a sentence that says why, and what to choose
  public void requirePossible(Members members) {
    Protocols.named(protocol).requirePossible(among(members));
  }

  /// Checks that the given nodes may found a new cluster with this era's protocol and options. A
  /// cluster that an earlier version founded with them may keep running, even if this check fails.
  ///
  /// @throws IllegalArgumentException with a sentence that says why, and what to choose
  public void requireMayBegin(Members members) {
    Protocols.named(protocol).requireMayBegin(among(members));
  }

  boolean isVoter(long node) {
    return !learners.contains(node);
  }

  /// Returns the era that has these settings and the given nodes as its members.
  public Era among(Members members) {
    var voting = new ArrayList<ReplicaId>();
    var learning = new ArrayList<ReplicaId>();
    for (long node : members.nodes().keySet()) {
      (isVoter(node) ? voting : learning).add(new ReplicaId(node, 1));
    }
    return Era.first(protocol, voting, learning, options);
  }
}
