package io.quorate.simulation.raft;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.raft.RaftMessage;
import io.quorate.simulation.consensus.Decisions;
import io.quorate.simulation.consensus.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks how Raft's members decide entries. A new leader holds all decided entries (R6), it counts
/// replicas only for entries of its own term (R7), and a follower decides only entries that it has
/// matched with its leader (R8).
final class RaftDecisions {
  /// The index up to which a member's log is known to match its leader's.
  private static final class Follower {
    long verified;
    long verifiedTerm;
  }

  private final Decisions<RaftFold> decisions;
  private final Map<Long, Follower> followers = new TreeMap<>();

  RaftDecisions(Decisions<RaftFold> decisions) {
    this.decisions = decisions;
  }

  private Follower of(Member<RaftFold> member) {
    return followers.computeIfAbsent(member.node(), node -> new Follower());
  }

  void onStart(Member<RaftFold> member, Point at) {
    of(member).verified = at.index();
  }

  void onCatchUp(Member<RaftFold> member, Point point) {
    var follower = of(member);
    follower.verified = Math.max(follower.verified, point.index());
  }

  /// Notes that a follower has reported up to which index its log matches its leader's.
  void onAppended(Member<RaftFold> member, RaftMessage.Appended answer) {
    var follower = of(member);
    if (answer.term() > follower.verifiedTerm) {
      follower.verifiedTerm = answer.term();
      follower.verified = member.decided();
    }
    follower.verified = Math.max(follower.verified, answer.matched());
  }

  void onDecided(Member<RaftFold> member, List<Entry> entries) {
    var last = entries.getLast();
    if (member.leads()) {
      // A leader decides a stop-sign of an earlier term by counting the replicas of its own entry
      // after it. That entry is void, and is not reported as decided.
      var counted =
          last.payload() instanceof Payload.StopSign ? member.memory().last() : last.point();
      check(
          counted.term() == member.memory().term,
          "R7",
          "leader %x of term %d decides %s, an entry of an earlier term, by counting replicas",
          member.node(),
          member.memory().term,
          last.point());
    } else {
      long verified = of(member).verified;
      check(
          last.index() <= verified,
          "R8",
          "node %x decides entry %d, but its log matches its leader's only up to %d",
          member.node(),
          last.index(),
          verified);
    }
  }

  /// Checks that a new leader holds all decided entries (R6).
  void onLeading(Member<RaftFold> member, long term) {
    // Entries that were first decided in this term or a later one are exempt, because votes may
    // arrive so late that a later term has already decided entries.
    decisions
        .after(member.decided())
        .forEach((index, decision) ->
            check(
                decision.term() >= term || member.memory().holds(index, decision.entry()),
                "R6",
                "node %x leads term %d without the decided entry %d",
                member.node(),
                term,
                index));
  }
}
