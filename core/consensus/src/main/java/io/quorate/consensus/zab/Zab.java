package io.quorate.consensus.zab;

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
import io.quorate.consensus.shared.BacklogDeadline;
import io.quorate.consensus.shared.ElectionReporter;
import io.quorate.consensus.shared.JournaledTail;
import io.quorate.consensus.shared.TermLog;
import io.quorate.consensus.zab.ZabMessage.Notification;
import io.quorate.consensus.zab.ZabMessage.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A member of a Zab group.
///
/// This class holds the state that every member has (the history and the two epochs) and dispatches
/// inputs. A member's own acknowledgements count only when its messages to itself arrive, once they
/// are durable. So a group of one runs the same code as a group of five.
public final class Zab implements Consensus {
  public static final Protocol PROTOCOL =
      new Protocol() {
        @Override
        public String name() {
          return "zab";
        }

        @Override
        public String describeTerm(long term) {
          return "epoch " + term;
        }

        @Override
        public void requirePossible(Era era) {
          Quorum.of(era);
          if (era.options().leaseMillis() != 0) {
            throw new IllegalArgumentException(
                "Zab does not support leader leases: use Raft for them");
          }
          Quorum.requireElectionsMeet(era, "Zab", "epoch");
        }

        @Override
        public Consensus enter(Era era, Self self) {
          return new Zab(era, self, new Point(era.base(), 0), List.of(), true);
        }

        @Override
        public Consensus restore(Era era, Self self, Point decided, List<JournalRecord> records) {
          return new Zab(era, self, decided, records, false);
        }

        @Override
        public Codec<Message> messages() {
          return ZabMessage.CODEC;
        }

        @Override
        public Codec<JournalRecord> records() {
          return ZabRecord.CODEC;
        }
      };

  final Era era;
  final Self self;
  final Quorum quorum;
  final List<ReplicaId> others;
  final TermLog history;
  final Epochs epochs;
  final ElectionReporter reporter;

  private long now;

  /// The number of the current round of leader election. It is not stored durably.
  private long round;

  /// Whether this member is impaired, so that another member should lead; see [Input.Impaired].
  private boolean impaired;

  private long links;
  private ZabRole role;

  /// Whether this member joins the era for the first time.
  private boolean entering;

  /// Whether the first step after the start is still to come.
  private boolean fresh = true;

  /// Whether the journal still holds entries that the restart has dropped from the history, because
  /// they conflict with the decided entries.
  private boolean tailDropped;

  private Zab(Era era, Self self, Point decided, List<JournalRecord> records, boolean entering) {
    PROTOCOL.requirePossible(era);
    this.era = era;
    this.self = self;
    this.quorum = Quorum.of(era);
    this.others = era.members().stream().filter(id -> !id.equals(self.id())).toList();
    this.history = new TermLog(decided, self.limits().windowBytes());
    this.epochs = new Epochs(era.firstTerm(), era.firstLeader());
    this.reporter = new ElectionReporter(new Leadership(era.firstLeader(), era.firstTerm()));
    this.entering = entering;
    restore(decided, records);
    this.role = new FastLeaderElection(this, null);
  }

  /// Rebuilds the state from the decided point and any prefix of the records.
  private void restore(Point decided, List<JournalRecord> records) {
    var tail = new JournaledTail();
    for (var record : records) {
      switch ((ZabRecord) record) {
        case ZabRecord.Promised promised -> epochs.restore(promised);
        case ZabRecord.History(long from, var entries) -> tail.replace(from, entries);
        case ZabRecord.Truncated(long last) -> tail.truncate(last);
      }
    }
    tail.behind(decided).forEach(history::append);
    tailDropped = tail.isAnother(decided);
    epochs.atLeast(history.last().term());
  }

  @Override
  public void step(long now, List<Input> inputs, Effects out) {
    this.now = now;
    if (fresh) {
      fresh = false;
      start(out);
    }
    for (var input : inputs) {
      onInput(input, out);
      settle(out);
    }
    if (!ended()) {
      role.tick(out);
      settle(out);
      role.flush(out);
    }
    reporter.report(leadership(), out);
  }

  private void start(Effects out) {
    if (tailDropped) {
      // Journals that the tail was dropped. Otherwise the next restart would append new entries to
      // the dropped tail.
      out.journal(new ZabRecord.History(history.decided() + 1, List.of()));
    }
    epochs.save(out);
    var first = era.firstLeader();
    if (!entering || first == null) {
      look(null, Reason.STARTED.cause(), out);
    } else if (first.equals(self.id())) {
      var leader = new ZabLeader(this);
      role = leader;
      leader.beginEra(out);
    } else {
      role = new ZabFollower(this, first, nextLink(), out);
    }
  }

  private void onInput(Input input, Effects out) {
    switch (input) {
      case Input.Received(var from, var message) -> {
        if (!ended() && era.isMember(from)) {
          onMessage(from, (ZabMessage) message, out);
        }
      }
      case Input.Propose(var payload) -> {
        if (role instanceof ZabLeader leader) {
          leader.propose(payload, out);
        } else {
          out.refused(payload, Refusal.NOT_LEADER);
        }
      }
      case Input.ReadBarrier(var id) -> {
        if (role instanceof ZabLeader leader) {
          leader.onReadBarrier(id, out);
        } else {
          out.readLost(id);
        }
      }
      case Input.CaughtUp(var decided) -> onCaughtUp(decided, out);
      case Input.Counted counted -> {
        if (role instanceof ZabFollower follower) {
          follower.onCounted(counted, out);
        }
      }
      case Input.Transfer(var to) -> {
        if (role instanceof ZabLeader leader) {
          leader.transfer(to);
        }
      }
      case Input.Awaits wish -> {
        if (role instanceof ZabLeader leader) {
          leader.onAwaits(wish);
        }
      }
      case Input.Suspect(var peer, var suspicion) -> onSuspicion(peer, suspicion);
      case Input.Impaired(boolean is) -> onImpaired(is, out);
    }
  }

  private void onImpaired(boolean is, Effects out) {
    impaired = is;
    switch (role) {
      case ZabLeader leader when impaired -> leader.onImpaired(out);
      case FastLeaderElection election -> election.reconsider();
      default -> {}
    }
  }

  private void onMessage(ReplicaId from, ZabMessage message, Effects out) {
    switch (message) {
      case Notification notification -> onNotification(from, notification, out);
      case ZabMessage.FromLeader said -> {
        if (role instanceof ZabFollower follower) {
          follower.onLeaderMessage(from, said, out);
        }
      }
      case ZabMessage.CEpoch question -> {
        if (role instanceof ZabLeader leader && !from.equals(self.id())) {
          leader.onCEpoch(from, question, out);
        } else if (role instanceof FastLeaderElection election) {
          election.onCEpoch(from, question);
        }
      }
      case ZabMessage.AckEpoch answer -> {
        if (role instanceof ZabLeader leader) {
          leader.onAckEpoch(from, answer, out);
        }
      }
      case ZabMessage.AckLeader answer -> {
        if (role instanceof ZabLeader leader) {
          leader.onAckLeader(from, answer, out);
        }
      }
      case ZabMessage.Ack answer -> {
        if (role instanceof ZabLeader leader) {
          leader.onAck(from, answer, out);
        }
      }
      case ZabMessage.Pong answer -> {
        if (role instanceof ZabLeader leader) {
          leader.onPong(from, answer, out);
        }
      }
    }
  }

  /// Handles an election notification, in which another member reports its state and its vote.
  void onNotification(ReplicaId from, Notification notification, Effects out) {
    if (!from.equals(self.id())) {
      role.onNotification(from, notification, out);
    }
  }

  private void onSuspicion(ReplicaId peer, Input.Suspicion suspicion) {
    boolean withdrawn = suspicion == Input.Suspicion.WITHDRAWN;
    switch (role) {
      case ZabFollower follower -> {
        if (withdrawn) {
          follower.onLinkRestored(peer);
        } else {
          follower.onLinkLost(peer, suspicion);
        }
      }
      case FastLeaderElection election -> {
        if (!withdrawn) {
          election.onLinkLost(peer);
        }
      }
      case ZabLeader leader -> {}
    }
  }

  /// Handles a catch-up of the replica, which replaces the history up to the decided entry at
  /// `point`. Both acceptedEpoch and currentEpoch are raised to that entry's epoch, because an
  /// entry comes after the whole initial history of its epoch. Later entries stay only if the
  /// history already holds that entry. Otherwise they have diverged from the decided history and
  /// are undecided.
  ///
  /// A leader whose epoch a quorum has accepted holds everything that older epochs have decided
  /// (Z9). So if this leader lacks a decided entry, a later epoch has decided it. If the leader's
  /// own epoch is established, the missing entry belongs to that later epoch. Otherwise it may be
  /// an older entry of the later leader's history.
  private void onCaughtUp(Point point, Effects out) {
    boolean deposed = point.term() > epochs.accepted();
    epochs.atLeast(point.term());
    epochs.save(out);
    boolean kept = history.matches(point) || point.index() <= history.decided();
    require(
        kept || deposed || !(role instanceof ZabLeader leader && leader.isEstablished()),
        "an established leader lacks the decided entry %s",
        point);
    if (deposed || (!kept && !(role instanceof ZabFollower))) {
      look(null, Reason.SUPERSEDED.cause(), out);
    }
    if (!kept) {
      replaceUpTo(point, out);
    } else if (point.index() > history.decided()) {
      history.decideUpTo(point.index());
    }
    if (role instanceof ZabFollower follower) {
      follower.onCaughtUp(kept, out);
    }
  }

  private void replaceUpTo(Point point, Effects out) {
    boolean dropped = history.lastIndex() > history.decided();
    history.resetTo(point);
    if (dropped) {
      out.journal(new ZabRecord.History(point.index() + 1, List.of()));
    }
  }

  // The methods below are called by the member's roles: election, follower and leader.

  long now() {
    return now;
  }

  /// Returns a deadline `nanos` from now, for an election round or for the discovery phase. Each of
  /// them takes up to two round trips, so the deadline allows for two backlogs on the links.
  BacklogDeadline deadlineIn(long nanos) {
    return new BacklogDeadline(self, now + nanos, 2, era.voters());
  }

  long round() {
    return round;
  }

  void round(long next) {
    round = next;
  }

  boolean isVoter() {
    return era.voters().contains(self.id());
  }

  boolean isImpaired() {
    return impaired;
  }

  Link nextLink() {
    links++;
    return new Link(self.incarnation(), links);
  }

  Notification notification(State state, ReplicaId leader) {
    return new Notification(state, round, epochs.current(), history.last(), null, true, leader);
  }

  /// Leaves the present role and starts a leader election (ZooKeeper's state LOOKING).
  ///
  /// @param preferred the candidate that wins among those with equally recent histories, if any
  void look(@Nullable ReplicaId preferred, Cause why, Effects out) {
    reporter.noLeader(role instanceof ZabLeader && impaired ? Reason.IMPAIRED.cause() : why);
    if (role instanceof ZabLeader leader) {
      leader.end(out);
    }
    var election = new FastLeaderElection(this, preferred);
    role = election;
    election.begin();
  }

  void follow(ReplicaId leader, long inRound, Link link, Effects out) {
    reporter.noLeader(Reason.CANDIDATE.cause(leader));
    round = inRound;
    role = new ZabFollower(this, leader, link, out);
  }

  /// Makes this member the prospective leader, which begins with the discovery phase.
  ///
  /// @param followers the members that have already sent CEPOCH
  void lead(Map<ReplicaId, ZabMessage.CEpoch> followers, Effects out) {
    reporter.noLeader(Reason.CANDIDATE.cause(self.id()));
    var leader = new ZabLeader(this);
    role = leader;
    leader.begin(followers, out);
  }

  /// Drops all entries after a point of the history.
  void truncate(Point to, Effects out) {
    history.truncateFrom(to.index() + 1);
    out.journal(new ZabRecord.Truncated(to.index()));
  }

  /// Emits newly decided entries.
  void decideUpTo(long index, Effects out) {
    if (index > history.decided()) {
      var newly = history.decideUpTo(index);
      if (!newly.isEmpty()) {
        out.decided(newly);
      }
    }
  }

  /// Whether the last entry of the era is decided.
  private boolean ended() {
    return history.decided() >= history.stopSign();
  }

  private void settle(Effects out) {
    if (ended() && role instanceof ZabLeader leader) {
      leader.tellAllCommitted(out);
      look(null, Reason.ERA_ENDED.cause(), out);
    }
  }

  private Leadership leadership() {
    return new Leadership(role.establishedLeader(), epochs.current());
  }

  @Override
  public long nextDeadline() {
    if (fresh) {
      return Long.MIN_VALUE;
    }
    return ended() ? Long.MAX_VALUE : role.nextDeadline();
  }

  @Override
  public List<JournalRecord> checkpoint() {
    var records = new ArrayList<JournalRecord>();
    records.add(epochs.record());
    long from = history.decided() + 1;
    if (from <= history.lastIndex()) {
      records.add(new ZabRecord.History(from, history.range(from, history.lastIndex())));
    }
    return records;
  }

  @Override
  public long undecidedBytes() {
    return history.undecidedBytes();
  }

  @Override
  public void limitWindow(long bytes) {
    history.limitWindow(bytes);
  }

  @Override
  public Standing standing() {
    long readIndex = role instanceof ZabLeader leader ? leader.readIndex() : Standing.NO_INDEX;
    return new Standing(epochs.accepted(), role.held(), readIndex);
  }

  @Override
  public void mark(long index) {
    if (role instanceof ZabLeader leader) {
      leader.mark(index);
    }
  }

  @Override
  public Status status() {
    var word =
        switch (role) {
          case FastLeaderElection election -> "looking";
          case ZabFollower follower -> isVoter() ? "following" : "observing";
          case ZabLeader leader -> "leading";
        };
    return new Status(
        word,
        role.phase().word,
        leadership(),
        history.decided(),
        history.lastIndex(),
        role instanceof ZabLeader leader ? leader.peers() : List.of());
  }
}
