package io.quorate.consensus.raft;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.shared.ElectionTimer;
import org.jspecify.annotations.Nullable;

/// Elections: when to start one, and how to answer candidates (thesis 3.4, 3.6.1, 4.2.3, 9.6).
final class RaftElection {
  private static final long NEVER = Long.MIN_VALUE;

  /// The highest position in the era's list of voters that gets a delay of its own when it lets
  /// another candidate go first; see [#headStart]. All later positions share that delay.
  private static final int LAST_PLACE = 8;

  private final Raft raft;
  private final ElectionTimer timer;

  /// The time at which this member granted a pre-vote to a competing candidate that takes
  /// precedence over it.
  private long gaveWay = NEVER;

  private long attempts;

  RaftElection(Raft raft) {
    this.raft = raft;
    this.timer = new ElectionTimer(raft.era, raft.self);
  }

  void start(long now) {
    timer.start(now, raft.quorum.elects(raft.self.id()::equals));
  }

  long nextDeadline() {
    return timer.nextDeadline(!raft.ended() && (raft.isVoter() || raft.leader() != null));
  }

  void tick(long now, Effects out) {
    var leader = raft.leader();
    timer.awaitBacklog(now, leader);
    if (!timer.isDue(now) || raft.ended()) {
      return;
    } else if (!raft.isVoter()) {
      // A learner starts no election. It only notices that its leader is silent.
      if (leader != null) {
        raft.stepDown(now, raft.term(), timer.causeOfExpiry(now, leader), out);
      }
      return;
    }
    if (raft.isImpaired()) {
      raft.stepDown(now, raft.term(), Reason.IMPAIRED.cause(), out);
    } else if (!timer.isTimedOut(now) && raft.role() instanceof RaftRole.PreCandidate asking) {
      timer.repeatSoon(now, asking.suspected());
      askPreVotes(asking, out);
      standIfPreVoted(now, asking, out);
    } else if (!timer.isTimedOut(now)
        && raft.role() instanceof RaftRole.Candidate candidate
        && mayWin(candidate)) {
      timer.repeatSoon(now, candidate.suspected());
      askVotes(candidate, false, out);
    } else {
      beginPreVote(now, out);
    }
    if (leader != null) {
      raft.reporter.noLeader(timer.causeOfExpiry(now, leader));
    }
  }

  void restartTimer(long now) {
    timer.restart(now);
  }

  /// Starts an election in this step, unless a message from a leader arrives in it.
  void expireTimer(long now) {
    timer.expire(now);
  }

  /// Schedules an early retry after a pre-vote was refused because this member's term was outdated.
  /// This member may be the only one whose log is recent enough to win an election, so it does not
  /// wait for another election timeout. A short pause first lets it hear a leader, if there is one.
  void retryInNewTerm(long now) {
    timer.resumeAt(now + 2 * raft.self.timing().heartbeatNanos());
  }

  /// Resets the election timer, because the leader of the current term has sent a message.
  void onLeaderMessage(long now, ReplicaId leader) {
    gaveWay = NEVER;
    timer.onLeaderMessage(now, leader);
  }

  void onSuspicion(long now, ReplicaId peer, Suspicion suspicion) {
    timer.onSuspicion(now, peer, suspicion, raft.leader());
  }

  /// Whether this member leads, or has heard its leader within an election timeout and does not
  /// suspect it. Then it votes for no other candidate (thesis 4.2.3).
  private boolean leaderIsAlive(long now) {
    return raft.role() instanceof RaftLeader
        || timer.isBound(now)
        || timer.hearsLeader(now, raft.leader());
  }

  /// Whether this member refuses a candidate because it has a live leader. It does not refuse that
  /// leader itself, which becomes a candidate when a higher term has forced it to step down. While
  /// a leader lease may be valid, however, the member refuses even its leader.
  private boolean refuses(ReplicaId candidate, long now) {
    return leaderIsAlive(now) && (timer.isBound(now) || !candidate.equals(raft.leader()));
  }

  private boolean upToDate(Point last) {
    var mine = raft.log.last();
    return last.term() != mine.term() ? last.term() > mine.term() : last.index() >= mine.index();
  }

  // The methods below implement the pre-vote (thesis 9.6), which changes no durable state.

  private void beginPreVote(long now, Effects out) {
    attempts++;
    var asking = new RaftRole.PreCandidate(attempts, suspectedLeader(), candidacy());
    asking.granted().add(raft.self.id());
    raft.role(asking);
    timer.restart(now);
    timer.repeatSoon(now, asking.suspected());
    askPreVotes(asking, out);
    standIfPreVoted(now, asking, out);
  }

  private void askPreVotes(RaftRole.PreCandidate asking, Effects out) {
    for (var voter : raft.era.voters()) {
      if (!asking.granted().contains(voter)) {
        out.send(voter, new RaftMessage.AskPreVote(raft.term(), asking.attempt(), raft.log.last()));
      }
    }
  }

  private RaftRole.@Nullable Candidate candidacy() {
    return switch (raft.role()) {
      case RaftRole.PreCandidate before -> before.candidacy();
      case RaftRole.Candidate before -> before;
      default -> null;
    };
  }

  private @Nullable ReplicaId suspectedLeader() {
    var leader =
        switch (raft.role()) {
          case RaftRole.Follower(var followed) -> followed;
          case RaftRole.PreCandidate before -> before.suspected();
          case RaftRole.Candidate before -> before.suspected();
          default -> null;
        };
    return leader != null && timer.isSuspected(leader) ? leader : null;
  }

  void onAskPreVote(long now, ReplicaId from, RaftMessage.AskPreVote ask, Effects out) {
    boolean granted =
        raft.isVoter() && ask.term() >= raft.term() && upToDate(ask.last()) && !refuses(from, now);
    if (granted && goesBefore(from, ask.last()) && mayGiveWay(now)) {
      gaveWay = now;
    }
    if (!granted) {
      reportRefusal(now, from, ask.term() + 1, ask.term() < raft.term(), out);
    }
    out.send(from, new RaftMessage.PreVoteAnswer(raft.term(), ask.attempt(), granted));
  }

  /// Whether another candidate takes precedence over this member. Of two simultaneous candidates,
  /// the one with the more up-to-date log takes precedence. With equal logs, the one that the era
  /// lists first does.
  private boolean goesBefore(ReplicaId other, Point last) {
    var voters = raft.era.voters();
    return !(raft.role() instanceof RaftRole.PreCandidate)
        || !last.equals(raft.log.last())
        || voters.indexOf(other) < voters.indexOf(raft.self.id());
  }

  /// Whether this member may let another candidate go first. It does not do so repeatedly, because
  /// the other candidate may be unable to reach a quorum.
  private boolean mayGiveWay(long now) {
    return gaveWay == NEVER
        || now - gaveWay >= 2 * raft.self.timing().electionNanos() + backlogNanos();
  }

  private long backlogNanos() {
    return raft.self.links().backlogNanos(raft.era.voters());
  }

  void onPreVoteAnswer(long now, ReplicaId from, RaftMessage.PreVoteAnswer answer, Effects out) {
    if (raft.role() instanceof RaftRole.PreCandidate asking
        && answer.attempt() == asking.attempt()
        && answer.granted()) {
      asking.granted().add(from);
      standIfPreVoted(now, asking, out);
    }
  }

  /// Starts the election after a successful pre-vote. With slow networks or disks, several members
  /// can win a pre-vote at the same time, and would split the votes. So a member that granted a
  /// pre-vote to a candidate with precedence gives it a head start.
  private void standIfPreVoted(long now, RaftRole.PreCandidate asking, Effects out) {
    if (raft.quorum.elects(asking.granted()::contains)) {
      long standsAt = gaveWay == NEVER ? now : gaveWay + headStart() + backlogNanos();
      if (now >= standsAt) {
        stand(now, asking.suspected(), false, out);
      } else {
        timer.resumeAt(standsAt);
      }
    }
  }

  /// How long this member waits for a candidate with precedence: about one election timeout. The
  /// time grows with the member's position among the voters, so that members that gave way to the
  /// same candidate do not start at the same time. The step between two positions is longer than
  /// the delay of a request for votes, which may be a tenth of the timeout. The head start stays
  /// below two timeouts, so it ends before a member [may give way again][#mayGiveWay].
  private long headStart() {
    int place = Math.min(raft.era.voters().indexOf(raft.self.id()), LAST_PLACE);
    return raft.self.timing().electionNanos() / 20 * (14 + 3 * place);
  }

  // The methods below implement the actual election, which follows a successful pre-vote or a
  // leadership transfer (thesis 3.4).

  /// Makes this member a candidate: it starts a new term and votes for itself, in one journal
  /// record. The vote counts only when the member's answer to itself arrives, after the record is
  /// durable.
  private void stand(long now, @Nullable ReplicaId suspected, boolean transfer, Effects out) {
    require(
        transfer || !timer.isBound(now), "started an election while a leader lease may be valid");
    raft.stepDown(now, raft.term() + 1, causeOfCandidacy(raft.self.id(), transfer), out);
    raft.setTerm(raft.term(), raft.self.id());
    raft.journalHard(out);
    var candidate = new RaftRole.Candidate(suspected);
    raft.role(candidate);
    timer.repeatSoon(now, suspected);
    askVotes(candidate, transfer, out);
    out.sendDurably(raft.self.id(), new RaftMessage.VoteAnswer(raft.term(), true));
  }

  private void askVotes(RaftRole.Candidate candidate, boolean transfer, Effects out) {
    for (var voter : raft.era.voters()) {
      if (!voter.equals(raft.self.id())
          && !candidate.granted().contains(voter)
          && !candidate.refused().contains(voter)) {
        out.send(voter, new RaftMessage.AskVote(raft.term(), raft.log.last(), transfer));
      }
    }
  }

  /// Whether the election can still be won: enough voters have neither refused nor are suspected.
  private boolean mayWin(RaftRole.Candidate candidate) {
    return raft.quorum.elects(
        voter -> !candidate.refused().contains(voter) && !timer.isSuspected(voter));
  }

  void onAskVote(long now, ReplicaId from, RaftMessage.AskVote ask, Effects out) {
    if (ask.term() > raft.term()) {
      if (refuses(from, now) && !ask.transfer()) {
        reportRefusal(now, from, ask.term(), false, out);
        return;
      }
      raft.stepDown(now, ask.term(), causeOfCandidacy(from, ask.transfer()), out);
    }
    boolean mine = ask.term() == raft.term();
    boolean free = raft.vote() == null || from.equals(raft.vote());
    boolean stays = timer.isBound(now) && !ask.transfer();
    boolean granted = mine && free && !stays && upToDate(ask.last()) && raft.isVoter();
    if (granted) {
      raft.setTerm(raft.term(), from);
      timer.restart(now);
    } else {
      reportRefusal(now, from, ask.term(), !mine, out);
    }
    raft.journalHard(out);
    out.sendDurably(from, new RaftMessage.VoteAnswer(raft.term(), granted));
  }

  private static Cause causeOfCandidacy(ReplicaId candidate, boolean transfer) {
    return (transfer ? Reason.TRANSFER : Reason.CANDIDATE).cause(candidate);
  }

  private void reportRefusal(
      long now, ReplicaId candidate, long term, boolean outdated, Effects out) {
    var leader = raft.leader();
    var vote = raft.vote();
    Cause why;
    if (!raft.isVoter()) {
      return;
    } else if (timer.isBound(now)) {
      why = Reason.LEASE.cause();
    } else if (leader != null && refuses(candidate, now)) {
      why = Reason.LEADER_ACTIVE.cause(leader);
    } else if (term == raft.term() && vote != null && !vote.equals(candidate)) {
      why = Reason.VOTED.cause(vote);
    } else {
      why = (outdated ? Reason.TERM_OVER : Reason.LOG_BEHIND).cause();
    }
    raft.reporter.refused(candidate, term, why, out);
  }

  void onVoteAnswer(long now, ReplicaId from, RaftMessage.VoteAnswer answer, Effects out) {
    var candidate = candidacy();
    if (candidate != null && !answer.granted()) {
      candidate.refused().add(from);
    } else if (candidate != null) {
      candidate.granted().add(from);
      if (raft.quorum.elects(candidate.granted()::contains)) {
        require(
            raft.self.id().equals(raft.vote()),
            "elected in term %d, but voted for another member",
            raft.term());
        raft.lead(now);
      }
    }
  }

  /// Starts an election at once, because the leader is transferring leadership to this member
  /// (thesis 3.10). There is no pre-vote, because followers would refuse it while they hear the
  /// leader.
  void onTimeoutNow(long now, ReplicaId from, Effects out) {
    if (from.equals(raft.leader()) && raft.isVoter() && !raft.ended() && !raft.isImpaired()) {
      stand(now, null, true, out);
    }
  }
}
