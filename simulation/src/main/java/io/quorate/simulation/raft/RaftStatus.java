package io.quorate.simulation.raft;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Status;
import io.quorate.simulation.consensus.Member;
import io.quorate.simulation.consensus.Members;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks the status of each member. Its term and last index agree with the member's records (R3,
/// C12), also after a catch-up (R15). It does not overestimate a follower (R13), and its role and
/// peers are those of the era (R14). A leader without a quorum steps down (R16).
final class RaftStatus {
  private final Members<RaftFold> members;

  /// The matched indexes of the followers in the leader's term, by leader.
  private final Map<Long, Map<ReplicaId, Long>> matched = new TreeMap<>();

  RaftStatus(Members<RaftFold> members) {
    this.members = members;
  }

  /// Checks the status that a member reports after a step.
  ///
  /// @param caughtUp whether the step contained a catch-up
  void onStep(Member<RaftFold> member, Status status, boolean caughtUp) {
    long term = status.leadership().term();
    check(
        term >= member.memory().term,
        "R3",
        "node %x is in term %d, but its records say %d",
        member.node(),
        term,
        member.memory().term);
    check(
        status.last() == member.memory().lastIndex(),
        caughtUp ? "R15" : "C12",
        "node %x reports entries up to %d, but its records end at %d",
        member.node(),
        status.last(),
        member.memory().lastIndex());
    boolean isVoter = members.isVoter(member);
    check(
        status.role().equals("learner") != isVoter,
        "R14",
        "node %x (voter: %s) has the role %s",
        member.node(),
        isVoter,
        status.role());
    for (var peer : status.peers()) {
      check(
          members.era().isMember(peer.id()),
          "R14",
          "node %x tracks %s, which is not a member",
          member.node(),
          peer.id());
      checkProgress(member, peer, term);
    }
    if (member.leads()) {
      checkQuorumContact(member, status);
    } else {
      forget(member);
    }
  }

  /// Checks that a leader never overestimates a follower's log, and that a follower's matched index
  /// never decreases within a term (R13).
  private void checkProgress(Member<RaftFold> leader, Status.Peer peer, long term) {
    var follower = members.of(peer.id());
    // The matched index is compared with the follower's log only while the follower is in this
    // leader's term, because a later leader may have replaced entries that this leader has matched.
    check(
        follower.durable().term != term || peer.matched() <= follower.durable().lastIndex(),
        "R13",
        "leader %x assumes that %s holds entries up to %d, but it holds %d",
        leader.node(),
        peer.id(),
        peer.matched(),
        follower.durable().lastIndex());
    var before =
        matched
            .computeIfAbsent(leader.node(), node -> new TreeMap<>())
            .put(peer.id(), peer.matched());
    check(
        before == null || before <= peer.matched() || leader.memory().term != term,
        "R13",
        "leader %x: the matched index of %s fell from %d to %d",
        leader.node(),
        peer.id(),
        before,
        peer.matched());
  }

  /// Checks that a leader has heard from a quorum within an election timeout, allowing for the
  /// backlog of its links (R16).
  private void checkQuorumContact(Member<RaftFold> leader, Status status) {
    var reachable = new TreeSet<Long>();
    reachable.add(leader.node());
    for (var peer : status.peers()) {
      if (peer.silenceNanos() < Self.Timing.DEFAULT.electionNanos()) {
        reachable.add(peer.id().node());
      }
    }
    check(
        members.quorum().decides(id -> reachable.contains(id.node())),
        "R16",
        "node %x still leads, but has heard only %s within an election timeout",
        leader.node(),
        reachable);
  }

  /// Forgets the followers' progress at a member that no longer leads.
  void forget(Member<RaftFold> member) {
    matched.remove(member.node());
  }
}
