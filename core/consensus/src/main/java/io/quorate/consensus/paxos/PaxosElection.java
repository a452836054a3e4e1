package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.shared.ElectionTimer;
import org.jspecify.annotations.Nullable;

/// Elects the distinguished proposer ("Paxos Made Simple" 2.4). A member *bids* for leadership by
/// starting phase 1 with a new ballot.
///
/// Proposers that keep outbidding each other make no progress, and a member with a bad connection
/// must not depose a leader that all other members hear. So a member bids only if its random
/// election timeout has expired *and* a phase 1 quorum says that it hears no leader either. A
/// leader that no quorum answers steps down. So a member that reaches a quorum becomes leader,
/// whatever its log holds.
final class PaxosElection {
  private final MultiPaxos paxos;
  private final ElectionTimer timer;

  /// The highest ballot in any message so far.
  private Ballot seen = Ballot.NONE;

  private long attempts;

  PaxosElection(MultiPaxos paxos) {
    this.paxos = paxos;
    this.timer = new ElectionTimer(paxos.era, paxos.self);
  }

  void start(long now) {
    timer.start(now, paxos.quorum.elects(paxos.self.id()::equals));
  }

  long nextDeadline() {
    return timer.nextDeadline(!paxos.log.ended() && (paxos.isVoter() || paxos.leader() != null));
  }

  void tick(long now, Effects out) {
    var leader = paxos.leader();
    timer.awaitBacklog(now, leader);
    if (!timer.isDue(now) || paxos.log.ended()) {
      return;
    } else if (!paxos.isVoter()) {
      // A non-voting member starts no election. It only notices that its leader is silent.
      if (leader != null) {
        paxos.stepDown(now, timer.causeOfExpiry(now, leader), out);
      }
      return;
    }
    if (paxos.isImpaired()) {
      paxos.stepDown(now, Reason.IMPAIRED.cause(), out);
    } else if (!timer.isTimedOut(now) && paxos.role() instanceof PaxosRole.Asking asking) {
      timer.repeatSoon(now, asking.suspected());
      askRest(asking, out);
    } else {
      ask(now, out);
    }
    if (leader != null) {
      paxos.reporter.noLeader(timer.causeOfExpiry(now, leader));
    }
  }

  private boolean mayBid() {
    return paxos.isVoter() && !paxos.log.ended();
  }

  void restartTimer(long now) {
    timer.restart(now);
  }

  void onLeaderMessage(long now, ReplicaId leader) {
    timer.onLeaderMessage(now, leader);
  }

  /// Records a ballot that was seen in a message, if it is the highest so far.
  void onBallot(Ballot ballot) {
    seen = seen.isBelow(ballot) ? ballot : seen;
  }

  /// Expires the election timer, so that this member tries to become the leader in this step,
  /// unless a leader's message arrives in the same step.
  void expireTimer(long now) {
    timer.expire(now);
  }

  void onSuspicion(long now, ReplicaId peer, Suspicion suspicion) {
    timer.onSuspicion(now, peer, suspicion, paxos.leader());
  }

  /// Whether this member leads, or has heard its leader within an election timeout and does not
  /// suspect it.
  boolean leaderIsAlive(long now) {
    return paxos.role() instanceof PaxosLeader || timer.hearsLeader(now, paxos.leader());
  }

  /// Whether this member refuses a proposer's attempt to lead because it still has a live leader.
  /// The leader itself is not refused: it runs phase 1 again after another member has promised a
  /// higher ballot.
  boolean refuses(ReplicaId proposer, long now) {
    return leaderIsAlive(now) && !proposer.equals(paxos.leader());
  }

  // The methods below implement the pre-vote: before it starts phase 1, a member asks whether the
  // other voters have lost the leader too. Asking changes no durable state.

  private void ask(long now, Effects out) {
    attempts++;
    var asking = new PaxosRole.Asking(attempts, suspectedLeader());
    asking.silent().add(paxos.self.id());
    paxos.role(asking);
    timer.restart(now);
    timer.repeatSoon(now, asking.suspected());
    askRest(asking, out);
    bidIfSilent(now, asking, out);
  }

  private void askRest(PaxosRole.Asking asking, Effects out) {
    for (var voter : paxos.era.voters()) {
      if (!asking.silent().contains(voter)) {
        out.send(voter, new PaxosMessage.AskSilent(paxos.promised(), asking.attempt()));
      }
    }
  }

  private @Nullable ReplicaId suspectedLeader() {
    var leader =
        switch (paxos.role()) {
          case PaxosRole.Follower(var followed) -> followed;
          case PaxosRole.Asking before -> before.suspected();
          case Phase1 before -> before.suspected();
          case PaxosLeader _ -> null;
        };
    return leader != null && timer.isSuspected(leader) ? leader : null;
  }

  void onAskSilent(long now, ReplicaId from, PaxosMessage.AskSilent ask, Effects out) {
    onBallot(ask.promised());
    boolean refuses = refuses(from, now);
    boolean silent = mayBid() && !refuses;
    if (refuses) {
      reportRefusal(from, ask.promised().next(paxos.place(from)), out);
    }
    out.send(from, new PaxosMessage.SilentAnswer(paxos.promised(), ask.attempt(), silent));
  }

  void onSilentAnswer(long now, ReplicaId from, PaxosMessage.SilentAnswer answer, Effects out) {
    onBallot(answer.promised());
    if (paxos.role() instanceof PaxosRole.Asking asking
        && answer.attempt() == asking.attempt()
        && answer.silent()) {
      asking.silent().add(from);
      bidIfSilent(now, asking, out);
    }
  }

  private void bidIfSilent(long now, PaxosRole.Asking asking, Effects out) {
    if (paxos.quorum.elects(asking.silent()::contains)) {
      bid(now, asking.suspected(), false, out);
    }
  }

  // The methods below start phase 1, the actual attempt to become the leader.

  /// Starts phase 1 with a ballot above all known ones. The ballot is durable before any other
  /// member learns of it, so the proposer cannot use the same ballot again after a restart (P1).
  private void bid(long now, @Nullable ReplicaId suspected, boolean transfer, Effects out) {
    onBallot(paxos.promised());
    paxos.stepDown(now, causeOfBid(paxos.self.id(), transfer), out);
    paxos.acceptor.promise(seen.next(paxos.place(paxos.self.id())), out);
    // The timeout is extended, because in phase 1 both the proposer and the acceptors write to
    // disk. Waiting longer does no harm, because a proposer is told when it is outbid.
    timer.extend();
    var phase1 = new Phase1(paxos, suspected, transfer, now);
    paxos.role(phase1);
    phase1.begin(now, out);
  }

  static Cause causeOfBid(ReplicaId proposer, boolean transfer) {
    return (transfer ? Reason.TRANSFER : Reason.CANDIDATE).cause(proposer);
  }

  /// Reports for the operator's log that this member has refused a proposer, because its present
  /// leader is still active.
  void reportRefusal(ReplicaId proposer, Ballot ballot, Effects out) {
    var leader = paxos.leader();
    if (leader != null) {
      paxos.reporter.refused(proposer, ballot.number(), Reason.LEADER_ACTIVE.cause(leader), out);
    }
  }

  /// Handles the leader's request to take over leadership. This member starts phase 1 without first
  /// asking whether the other members hear a leader, because they still do and would refuse.
  void onTakeOver(long now, Effects out) {
    if (mayBid() && !paxos.isImpaired()) {
      bid(now, null, true, out);
    }
  }
}
