package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Codec;
import io.quorate.consensus.Consensus;
import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Cause;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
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
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member of a Multi-Paxos group. It is always an acceptor and a learner, and a proposer when
/// needed.
///
/// This class holds the state that the roles share, and dispatches inputs. A member's own promise
/// and acceptances count only when its messages to itself arrive, once they are durable. So a group
/// of one runs the same code as a group of five.
public final class MultiPaxos implements Consensus {
  public static final Protocol PROTOCOL =
      new Protocol() {
        @Override
        public String name() {
          return "paxos";
        }

        @Override
        public boolean supportsLeaderlessReads() {
          return true;
        }

        @Override
        public String describeTerm(long term) {
          return "ballot " + writeTerm(term);
        }

        @Override
        public String writeTerm(long term) {
          return Ballot.of(term).toString();
        }

        @Override
        public void requirePossible(Era era) {
          Quorum.of(era);
          if (era.options().leaseMillis() != 0) {
            throw new IllegalArgumentException(
                "Multi-Paxos does not support leader leases: use Raft for them");
          }
        }

        @Override
        public Consensus enter(Era era, Self self) {
          return new MultiPaxos(
              era, self, era.base(), List.of(), self.id().equals(era.firstLeader()));
        }

        @Override
        public Consensus restore(Era era, Self self, Point decided, List<JournalRecord> records) {
          return new MultiPaxos(era, self, decided.index(), records, false);
        }

        @Override
        public Codec<Message> messages() {
          return PaxosMessage.CODEC;
        }

        @Override
        public Codec<JournalRecord> records() {
          return PaxosRecord.CODEC;
        }
      };

  final Era era;
  final Self self;
  final Quorum quorum;
  final List<ReplicaId> others;
  final SlotLog log;
  final Acceptor acceptor;
  final Learner learner;
  final PaxosElection election;
  final ElectionReporter reporter;
  private final QuorumReads quorumReads;

  /// Whether this member is impaired, so that another member should lead; see [Input.Impaired].
  private boolean impaired;

  private PaxosRole role = new PaxosRole.Follower(null);

  /// Whether the era names this member to lead without phase 1.
  private boolean namedFirst;

  private boolean started;

  private MultiPaxos(
      Era era, Self self, long decided, List<JournalRecord> records, boolean namedFirst) {
    PROTOCOL.requirePossible(era);
    this.era = era;
    this.self = self;
    this.quorum = Quorum.of(era);
    this.others = era.members().stream().filter(id -> !id.equals(self.id())).toList();
    this.log = new SlotLog(decided, self.limits().windowBytes());
    this.acceptor = new Acceptor(this, PaxosJournal.fold(records, firstBallot(), log));
    this.learner = new Learner(this);
    this.election = new PaxosElection(this);
    this.reporter = new ElectionReporter(new Leadership(era.firstLeader(), firstBallot().number()));
    this.quorumReads = new QuorumReads(this);
    this.namedFirst = namedFirst;
  }

  /// The ballot that all members have promised when an era begins: the first ballot of its first
  /// leader.
  private Ballot firstBallot() {
    var first = era.firstLeader();
    return Ballot.atLeast(era.firstTerm(), first == null ? 0 : place(first));
  }

  @Override
  public void step(long now, List<Input> inputs, Effects out) {
    election.start(now);
    if (!started) {
      started = true;
      advance(out);
      if (namedFirst) {
        lead(now, new TreeMap<>(), out);
      }
    }
    if (role instanceof PaxosLeader leader) {
      leader.beginStep(now);
    }
    for (var input : inputs) {
      onInput(now, input, out);
      settle(now, out);
    }
    tick(now, out);
    settle(now, out);
    if (role instanceof PaxosLeader leader) {
      leader.flush(out);
    }
    quorumReads.flush(now, out);
    reporter.report(new Leadership(leader(), promised().number()), out);
  }

  private void tick(long now, Effects out) {
    quorumReads.tick(now, out);
    switch (role) {
      case PaxosLeader leader -> leader.tick(out);
      case Phase1 phase1 when phase1.isCatchingUp() -> {}
      case Phase1 phase1 -> {
        phase1.tick(now, out);
        election.tick(now, out);
      }
      case PaxosRole.Asking asking -> election.tick(now, out);
      case PaxosRole.Follower follower -> election.tick(now, out);
    }
  }

  private void onInput(long now, Input input, Effects out) {
    switch (input) {
      case Input.Received(var from, var message) ->
          onMessage(now, from, (PaxosMessage) message, out);
      case Input.Propose(var payload) -> {
        if (role instanceof PaxosLeader leader) {
          leader.propose(payload, out);
        } else {
          out.refused(payload, Refusal.NOT_LEADER);
        }
      }
      case Input.ReadBarrier(var id) -> {
        if (role instanceof PaxosLeader leader) {
          leader.onReadBarrier(id, out);
        } else if (era.options().leaderlessReads() && !log.ended()) {
          quorumReads.onReadBarrier(id);
        } else {
          out.readLost(id);
        }
      }
      case Input.CaughtUp(var decided) -> onCaughtUp(now, decided.index(), out);
      case Input.Counted counted -> {
        if (counted.term() == promised().number()) {
          learner.onCounted(counted, out);
        }
      }
      case Input.Transfer(var to) -> {
        if (role instanceof PaxosLeader leader) {
          leader.transfer(to, out);
        }
      }
      case Input.Awaits wish -> {
        if (role instanceof PaxosLeader leader) {
          leader.onAwaits(wish);
        }
      }
      case Input.Suspect(var peer, var suspicion) -> election.onSuspicion(now, peer, suspicion);
      case Input.Impaired(boolean is) -> onImpaired(now, is, out);
    }
  }

  private void onImpaired(long now, boolean is, Effects out) {
    impaired = is;
    if (is && role instanceof PaxosLeader leader) {
      leader.onImpaired(out);
    } else if (is && !(role instanceof PaxosRole.Follower)) {
      stepDown(now, Reason.IMPAIRED.cause(), out);
    }
  }

  /// Handles a catch-up of the replica. A leader steps down if the catch-up brings decisions that
  /// it did not know. Otherwise it might report its own proposals for these slots as chosen, which
  /// would break the rule that only chosen values are executed (P6). See [PaxosLeader#contradicts].
  private void onCaughtUp(long now, long point, Effects out) {
    if (role instanceof PaxosLeader && point > log.decided()) {
      stepDownAndBid(now, Reason.SUPERSEDED.cause(), out);
    }
    learner.onCaughtUp(point, out);
    if (role instanceof Phase1 phase1) {
      phase1.leadIfPrepared(now, out);
    }
  }

  private void onMessage(long now, ReplicaId from, PaxosMessage message, Effects out) {
    if (!from.equals(self.id()) && !others.contains(from)) {
      return;
    }
    switch (message) {
      case PaxosMessage.AskSilent ask -> election.onAskSilent(now, from, ask, out);
      case PaxosMessage.SilentAnswer answer -> election.onSilentAnswer(now, from, answer, out);
      case PaxosMessage.Prepare prepare -> {
        if (isVoter() && prepare.ballot().place() == place(from)) {
          acceptor.onPrepare(now, from, prepare, out);
        }
      }
      case PaxosMessage.Promise promise -> {
        if (role instanceof Phase1 phase1) {
          phase1.onPromise(now, from, promise, out);
        }
      }
      case PaxosMessage.Outdated(var promised) -> onOutdated(now, from, promised, out);
      case PaxosMessage.OfLeader ofLeader -> onLeaderMessage(now, from, ofLeader, out);
      case PaxosMessage.Accepted answer -> {
        if (role instanceof PaxosLeader leader && answer.ballot().equals(leader.ballot())) {
          leader.onAccepted(from, answer, out);
        }
      }
      case PaxosMessage.Checked answer -> {
        if (role instanceof PaxosLeader leader && answer.ballot().equals(leader.ballot())) {
          leader.onChecked(from, answer, out);
        }
      }
      case PaxosMessage.Learn learn -> learner.learn(from, learn, out);
      case PaxosMessage.Learnt(var entries) -> onLearnt(now, from, entries, out);
      case PaxosMessage.Behind(long decided) -> learner.onBehind(from, decided, out);
      case PaxosMessage.AskAccepted(var question) -> quorumReads.onAskAccepted(from, question, out);
      case PaxosMessage.HighestAccepted answer -> quorumReads.onHighestAccepted(from, answer, out);
      case PaxosMessage.Fill(long upTo) -> {
        if (role instanceof PaxosLeader leader) {
          leader.onFill(upTo);
        }
      }
    }
  }

  /// Handles a message of a leader. A member that has promised a higher ballot rejects it. All
  /// others follow this leader.
  private void onLeaderMessage(
      long now, ReplicaId from, PaxosMessage.OfLeader message, Effects out) {
    var ballot = message.ballot();
    if (ballot.place() != place(from)) {
      return;
    }
    if (ballot.isBelow(promised())) {
      out.send(from, new PaxosMessage.Outdated(promised()));
      return;
    }
    if (promised().isBelow(ballot)) {
      follow(from, out);
      acceptor.promise(ballot, out);
    } else if (!from.equals(leader())) {
      require(
          !(role instanceof Phase1 || role instanceof PaxosLeader),
          "%s leads with ballot %s, which belongs to this member",
          from,
          ballot);
      follow(from, out);
    }
    election.onLeaderMessage(now, from);
    switch (message) {
      case PaxosMessage.Accept accept -> {
        if (isVoter()) {
          acceptor.onAccept(from, accept, out);
        }
        learner.onCommit(now, from, ballot, accept.chosenUpTo(), out);
      }
      case PaxosMessage.Commit commit -> learner.onCommit(now, from, ballot, commit.upTo(), out);
      case PaxosMessage.Check check -> {
        learner.onCommit(now, from, ballot, check.chosenUpTo(), out);
        out.send(from, new PaxosMessage.Checked(ballot, check.round(), log.decided()));
      }
      case PaxosMessage.TakeOver takeOver -> election.onTakeOver(now, out);
    }
  }

  private void onLearnt(long now, ReplicaId from, List<Entry> entries, Effects out) {
    if (role instanceof PaxosLeader leader && leader.contradicts(entries)) {
      stepDownAndBid(now, Reason.SUPERSEDED.cause(), out);
    }
    learner.onLearnt(now, from, entries, out);
    if (role instanceof Phase1 phase1) {
      phase1.leadIfPrepared(now, out);
    }
  }

  /// Handles the reply that another member has promised a higher ballot than this member's.
  private void onOutdated(long now, ReplicaId from, Ballot higher, Effects out) {
    election.onBallot(higher);
    if (promised().isBelow(higher)) {
      if (role instanceof PaxosLeader) {
        stepDownAndBid(now, Reason.HIGHER_TERM.cause(from), out);
      } else if (role instanceof Phase1) {
        stepDown(now, Reason.HIGHER_TERM.cause(from), out);
      }
    }
  }

  /// Steps down, and at once tries to become the leader again with a new ballot. If there is
  /// another leader, the other members will refuse the attempt. If there is none, and the higher
  /// promise only comes from another member's failed attempt, they will accept the new ballot,
  /// which is above that promise.
  private void stepDownAndBid(long now, Cause why, Effects out) {
    stepDown(now, why, out);
    election.expireTimer(now);
  }

  Ballot promised() {
    return acceptor.promised();
  }

  PaxosRole role() {
    return role;
  }

  void role(PaxosRole next) {
    role = next;
  }

  boolean isVoter() {
    return era.voters().contains(self.id());
  }

  boolean isImpaired() {
    return impaired;
  }

  /// Returns the position of a member in the list of voters, counted from 1. It is 0 for a learner,
  /// which cannot become the leader.
  int place(ReplicaId member) {
    return era.voters().indexOf(member) + 1;
  }

  @Nullable ReplicaId leader() {
    return switch (role) {
      case PaxosRole.Follower(var leader) -> leader;
      case PaxosLeader leader -> self.id();
      default -> null;
    };
  }

  /// Makes this member a follower of `leader`, and ends its own leadership if it was leading.
  private void follow(ReplicaId leader, Effects out) {
    endLeadership(out);
    role = new PaxosRole.Follower(leader);
  }

  /// Stops proposing, without following a leader yet.
  void stepDown(long now, Cause why, Effects out) {
    reporter.noLeader(role instanceof PaxosLeader && impaired ? Reason.IMPAIRED.cause() : why);
    endLeadership(out);
    role = new PaxosRole.Follower(null);
    election.restartTimer(now);
  }

  private void endLeadership(Effects out) {
    if (role instanceof PaxosLeader former) {
      former.end(out);
    }
  }

  /// Ends phase 1: learns the values that are known to be chosen, and proposes the accepted ones
  /// again.
  void lead(long now, NavigableMap<Long, Proposal> promised, Effects out) {
    var chosen =
        promised.values().stream().filter(Proposal::isChosen).map(Proposal::entry).toList();
    learner.learn(chosen, out);
    advance(out);
    if (!log.ended()) {
      var leader = new PaxosLeader(this, now);
      role = leader;
      leader.begin(promised);
    }
  }

  /// Emits newly decided entries.
  void advance(Effects out) {
    var newly = log.advance();
    if (!newly.isEmpty()) {
      out.decided(newly);
    }
    quorumReads.onDecided(out);
  }

  private void settle(long now, Effects out) {
    if (log.ended() && !(role instanceof PaxosRole.Follower)) {
      stepDown(now, Reason.ERA_ENDED.cause(), out);
    }
  }

  @Override
  public long nextDeadline() {
    long deadline =
        switch (role) {
          case PaxosLeader leader -> leader.nextDeadline();
          case Phase1 phase1 when phase1.isCatchingUp() -> Long.MAX_VALUE;
          case Phase1 phase1 -> Math.min(phase1.nextDeadline(), election.nextDeadline());
          default -> election.nextDeadline();
        };
    return Math.min(deadline, quorumReads.nextDeadline());
  }

  @Override
  public List<JournalRecord> checkpoint() {
    return PaxosJournal.of(promised(), log);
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
    var held = "ballot " + promised();
    return switch (role) {
      case PaxosLeader leader -> status("leader", leader.phase(), leader.peers());
      case Phase1 phase1 ->
          status(
              "proposer",
              (phase1.isCatchingUp() ? "catching up, " : "phase 1, ") + held,
              List.of());
      case PaxosRole.Asking asking ->
          status("acceptor", "looking for a leader, " + held, List.of());
      case PaxosRole.Follower follower ->
          status(isVoter() ? "acceptor" : "learner", held, List.of());
    };
  }

  @Override
  public Standing standing() {
    long readIndex = role instanceof PaxosLeader leader ? leader.readIndex() : Standing.NO_INDEX;
    return new Standing(promised().number(), log.acceptedUpTo(promised()), readIndex);
  }

  @Override
  public void mark(long index) {
    if (role instanceof PaxosLeader leader) {
      leader.mark(index);
    }
  }

  private Status status(String name, String phase, List<Status.Peer> peers) {
    var leadership = new Leadership(leader(), promised().number());
    return new Status(name, phase, leadership, log.decided(), log.last(), peers);
  }
}
