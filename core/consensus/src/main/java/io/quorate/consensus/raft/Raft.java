package io.quorate.consensus.raft;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Codec;
import io.quorate.consensus.Consensus;
import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Era;
import io.quorate.consensus.Input;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Leadership;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.Protocol;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Self;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.consensus.shared.ElectionReporter;
import io.quorate.consensus.shared.JournaledTail;
import io.quorate.consensus.shared.TermLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member of a Raft group.
///
/// This class holds the state that every member has (thesis figure 3.1: term, vote, log, decided
/// index) and dispatches inputs. A member's own vote and acknowledgements count only when its
/// messages to itself arrive, once they are durable. So a group of one runs the same code as a
/// group of five.
public final class Raft implements Consensus {
  public static final Protocol PROTOCOL =
      new Protocol() {
        @Override
        public String name() {
          return "raft";
        }

        @Override
        public void requirePossible(Era era) {
          Quorum.of(era);
          if (era.options().leaderlessReads()) {
            throw new IllegalArgumentException(
                "Raft does not support leaderless reads: use Multi-Paxos for them");
          }
        }

        @Override
        public void requireMayBegin(Era era) {
          requirePossible(era);
          Quorum.requireElectionsMeet(era, "Raft", "term");
        }

        @Override
        public Consensus enter(Era era, Self self) {
          return new Raft(
              era, self, new Point(era.base(), 0), List.of(), self.id().equals(era.firstLeader()));
        }

        @Override
        public Consensus restore(Era era, Self self, Point decided, List<JournalRecord> records) {
          return new Raft(era, self, decided, records, false);
        }

        @Override
        public Codec<Message> messages() {
          return RaftMessage.CODEC;
        }

        @Override
        public Codec<JournalRecord> records() {
          return RaftRecord.CODEC;
        }
      };

  final Era era;
  final Self self;
  final Quorum quorum;
  final List<ReplicaId> others;
  final TermLog log;
  final ElectionReporter reporter;
  private final RaftElection election;
  private final RaftFollower follower;

  private long term;
  private @Nullable ReplicaId vote;

  /// Whether the term or the vote has changed since they were last journaled.
  private boolean hardChanged;

  /// Whether the journal still holds entries that the restart has dropped from the log, because
  /// they conflict with the decided entries.
  private boolean tailDropped;

  /// Whether this member leads from its first step on, because the era names it as first leader.
  /// All other members begin as if they had voted for that leader.
  private boolean leadsFirst;

  /// Whether this member is impaired, so that another member should lead; see [Input.Impaired].
  private boolean impaired;

  private RaftRole role = new RaftRole.Follower(null);

  private Raft(Era era, Self self, Point decided, List<JournalRecord> records, boolean leadsFirst) {
    PROTOCOL.requirePossible(era);
    this.leadsFirst = leadsFirst;
    this.era = era;
    this.self = self;
    this.quorum = Quorum.ofElectedTerms(era);
    this.others = era.members().stream().filter(id -> !id.equals(self.id())).toList();
    this.log = new TermLog(decided, self.limits().windowBytes());
    this.reporter = new ElectionReporter(new Leadership(era.firstLeader(), era.firstTerm()));
    this.election = new RaftElection(this);
    this.follower = new RaftFollower(this);
    restore(decided, records);
  }

  /// Rebuilds the state from the decided point and any prefix of the records.
  private void restore(Point decided, List<JournalRecord> records) {
    term = era.firstTerm();
    vote = era.firstLeader();
    var tail = new JournaledTail();
    for (var record : records) {
      switch ((RaftRecord) record) {
        case RaftRecord.Hard(long t, @Nullable ReplicaId v) -> {
          term = t;
          vote = v;
        }
        case RaftRecord.Log(long from, var entries) -> tail.replace(from, entries);
      }
    }
    tail.behind(decided).forEach(log::append);
    tailDropped = tail.isAnother(decided);
    if (log.last().term() > term) {
      // The log ends in a higher term than the journaled one. This happens if the node crashed
      // after a catch-up into that term was durable, but before the term was journaled.
      setTerm(log.last().term(), null);
    }
  }

  @Override
  public void step(long now, List<Input> inputs, Effects out) {
    if (tailDropped) {
      // Journals that the conflicting tail of the log was dropped. Otherwise the next restart would
      // append new entries to the dropped ones.
      tailDropped = false;
      out.journal(new RaftRecord.Log(log.decided() + 1, List.of()));
    }
    election.start(now);
    if (leadsFirst) {
      leadsFirst = false;
      lead(now);
    }
    if (role instanceof RaftLeader leader) {
      leader.beginStep(now);
    }
    for (var input : inputs) {
      onInput(now, input, out);
      settle(now, out);
    }
    if (role instanceof RaftLeader leader) {
      leader.tick(out);
    } else {
      election.tick(now, out);
    }
    settle(now, out);
    if (role instanceof RaftLeader leader) {
      leader.flush(out);
    }
    reporter.report(new Leadership(leader(), term), out);
  }

  private void onInput(long now, Input input, Effects out) {
    switch (input) {
      case Input.Received(var from, var message) ->
          onMessage(now, from, (RaftMessage) message, out);
      case Input.Propose(var payload) -> {
        if (role instanceof RaftLeader leader) {
          leader.propose(payload, out);
        } else {
          out.refused(payload, Refusal.NOT_LEADER);
        }
      }
      case Input.ReadBarrier(var id) -> {
        if (role instanceof RaftLeader leader) {
          leader.onReadBarrier(id, out);
        } else {
          out.readLost(id);
        }
      }
      case Input.CaughtUp(var decided) -> follower.onCaughtUp(now, decided, out);
      case Input.Counted counted -> follower.onCounted(counted, out);
      case Input.Transfer(var to) -> {
        if (role instanceof RaftLeader leader) {
          leader.transfer(to);
        }
      }
      case Input.Awaits wish -> {
        if (role instanceof RaftLeader leader) {
          leader.onAwaits(wish);
        }
      }
      case Input.Suspect(var peer, var suspicion) -> election.onSuspicion(now, peer, suspicion);
      case Input.Impaired(boolean is) -> onImpaired(now, is, out);
    }
  }

  private void onImpaired(long now, boolean is, Effects out) {
    impaired = is;
    if (is && role instanceof RaftLeader leader) {
      leader.onImpaired(out);
    } else if (is && !(role instanceof RaftRole.Follower)) {
      stepDown(now, term, Reason.IMPAIRED.cause(), out);
    }
  }

  private void onMessage(long now, ReplicaId from, RaftMessage message, Effects out) {
    if (!from.equals(self.id()) && !others.contains(from)) {
      return;
    }
    if (message instanceof RaftMessage.AskPreVote ask) {
      election.onAskPreVote(now, from, ask, out);
    } else if (message instanceof RaftMessage.AskVote ask) {
      election.onAskVote(now, from, ask, out);
    } else {
      onMessageInTerm(now, from, message, out);
    }
  }

  private void onMessageInTerm(long now, ReplicaId from, RaftMessage message, Effects out) {
    if (message.term() > term) {
      boolean led = role instanceof RaftLeader;
      stepDown(now, message.term(), Reason.HIGHER_TERM.cause(from), out);
      if (led) {
        election.expireTimer(now);
      } else if (message instanceof RaftMessage.PreVoteAnswer) {
        election.retryInNewTerm(now);
      }
      journalHard(out);
    }
    if (message instanceof RaftMessage.PreVoteAnswer answer) {
      // A pre-vote answer is handled before its term is checked, because its sender may be in a
      // lower term. The attempt number shows whether the answer is current.
      election.onPreVoteAnswer(now, from, answer, out);
      return;
    }
    if (message.term() < term) {
      if (fromLeader(message)) {
        out.send(from, new RaftMessage.Outdated(term));
      }
      return;
    }
    switch (message) {
      case RaftMessage.VoteAnswer answer -> election.onVoteAnswer(now, from, answer, out);
      case RaftMessage.Outdated outdated -> {}
      case RaftMessage.Append append -> follower.onAppend(now, from, append, out);
      case RaftMessage.Decide decide -> follower.onDecide(now, from, decide, out);
      case RaftMessage.Behind behind -> follower.onBehind(now, from, behind, out);
      case RaftMessage.Confirm confirm -> follower.onConfirm(now, from, confirm, out);
      case RaftMessage.TimeoutNow timeout -> election.onTimeoutNow(now, from, out);
      case RaftMessage.Appended answer -> {
        if (role instanceof RaftLeader leader) {
          leader.onAppended(from, answer, out);
        }
      }
      case RaftMessage.Conflict answer -> {
        if (role instanceof RaftLeader leader) {
          leader.onConflict(from, answer, out);
        }
      }
      case RaftMessage.Position answer -> {
        if (role instanceof RaftLeader leader) {
          leader.onPosition(from, answer, out);
        }
      }
      case RaftMessage.Confirmed answer -> {
        if (role instanceof RaftLeader leader) {
          leader.onConfirmed(from, answer.round(), out);
        }
      }
      default -> throw new AssertionError(message);
    }
  }

  private static boolean fromLeader(RaftMessage message) {
    return message instanceof RaftMessage.Append
        || message instanceof RaftMessage.Behind
        || message instanceof RaftMessage.Confirm
        || message instanceof RaftMessage.Decide;
  }

  long term() {
    return term;
  }

  @Nullable ReplicaId vote() {
    return vote;
  }

  RaftRole role() {
    return role;
  }

  void role(RaftRole next) {
    role = next;
  }

  boolean isVoter() {
    return era.voters().contains(self.id());
  }

  @Nullable ReplicaId leader() {
    return switch (role) {
      case RaftRole.Follower(var leader) -> leader;
      case RaftLeader leader -> self.id();
      default -> null;
    };
  }

  boolean isImpaired() {
    return impaired;
  }

  /// Whether the last entry of the era is decided.
  boolean ended() {
    return log.decided() >= log.stopSign();
  }

  /// Sets the term and the vote. Both are journaled in one record before any later message is sent.
  void setTerm(long newTerm, @Nullable ReplicaId newVote) {
    require(newTerm >= term, "term fell from %d to %d", term, newTerm);
    require(
        newTerm > term || vote == null || vote.equals(newVote),
        "a second vote in term %d: %s after %s",
        term,
        newVote,
        vote);
    hardChanged |= newTerm != term || (newVote != null && !newVote.equals(vote));
    term = newTerm;
    vote = newVote;
  }

  void journalHard(Effects out) {
    if (hardChanged) {
      hardChanged = false;
      out.journal(new RaftRecord.Hard(term, vote));
    }
  }

  /// Follows the leader of the current term.
  void follow(ReplicaId leader) {
    role = new RaftRole.Follower(leader);
  }

  /// Becomes a follower without a leader, in the current term or a higher one.
  void stepDown(long now, long newTerm, Cause why, Effects out) {
    reporter.noLeader(role instanceof RaftLeader && impaired ? Reason.IMPAIRED.cause() : why);
    if (role instanceof RaftLeader former) {
      former.end(out);
    }
    if (newTerm > term) {
      setTerm(newTerm, null);
      follower.onNewTerm();
    }
    role = new RaftRole.Follower(null);
    election.restartTimer(now);
  }

  void onLeaderMessage(long now, ReplicaId leader) {
    election.onLeaderMessage(now, leader);
  }

  void lead(long now) {
    var leader = new RaftLeader(this, now);
    role = leader;
    leader.begin();
  }

  /// Emits newly decided entries.
  void decideUpTo(long index, Effects out) {
    var newly = log.decideUpTo(index);
    if (!newly.isEmpty()) {
      out.decided(newly);
    }
  }

  private void settle(long now, Effects out) {
    journalHard(out);
    if (ended() && role instanceof RaftLeader) {
      stepDown(now, term, Reason.ERA_ENDED.cause(), out);
    }
  }

  @Override
  public long nextDeadline() {
    return role instanceof RaftLeader leader ? leader.nextDeadline() : election.nextDeadline();
  }

  @Override
  public List<JournalRecord> checkpoint() {
    var records = new ArrayList<JournalRecord>();
    records.add(new RaftRecord.Hard(term, vote));
    long from = log.decided() + 1;
    if (from <= log.lastIndex()) {
      records.add(new RaftRecord.Log(from, log.range(from, log.lastIndex())));
    }
    return records;
  }

  @Override
  public long undecidedBytes() {
    return log.undecidedBytes();
  }

  @Override
  public void limitWindow(long bytes) {
    log.limitWindow(bytes);
  }

  @Override
  public Status status() {
    var leadership = new Leadership(leader(), term);
    return switch (role) {
      case RaftRole.Follower f -> status(isVoter() ? "follower" : "learner", leadership);
      case RaftRole.PreCandidate p -> status("pre-candidate", leadership);
      case RaftRole.Candidate c -> status("candidate", leadership);
      case RaftLeader leader ->
          new Status(
              "leader", leader.phase(), leadership, log.decided(), log.lastIndex(), leader.peers());
    };
  }

  @Override
  public Standing standing() {
    return role instanceof RaftLeader leader ? leader.standing() : follower.standing();
  }

  @Override
  public void mark(long index) {
    if (role instanceof RaftLeader leader) {
      leader.mark(index);
    }
  }

  private Status status(String name, Leadership leadership) {
    return new Status(name, "", leadership, log.decided(), log.lastIndex(), List.of());
  }
}
