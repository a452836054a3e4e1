package io.quorate.consensus.raft;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.Refusal;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.Standing;
import io.quorate.consensus.Status;
import io.quorate.consensus.shared.DecisionNotices;
import io.quorate.consensus.shared.LeaderTransfer;
import io.quorate.consensus.shared.QuorumContact;
import io.quorate.consensus.shared.ReadIndexRounds;
import io.quorate.consensus.shared.TransferTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A leader: appends proposals, replicates and decides them (thesis 3.5, 3.6.2), steps down if no
/// quorum answers (6.2), and transfers leadership (3.10).
final class RaftLeader implements RaftRole {

  private final Raft raft;
  private final Map<ReplicaId, FollowerProgress> progress = new TreeMap<>();
  private final ReadIndexRounds reads = new ReadIndexRounds();
  private final DecisionNotices notices = new DecisionNotices();
  private final QuorumContact contact;
  private final Lease lease;

  /// The index of this leader's first entry in its term. Older entries are not decided by counting
  /// acknowledgements (thesis 3.6.2), and no read is answered before this entry is decided (6.4).
  private final long firstIndex;

  /// The index of the last journaled entry. Later entries were appended in this step.
  private long journaled;

  /// The index up to which the leader itself holds the log durably.
  private long matchedHere;

  /// The number of the latest round in which followers confirm this leadership, for reads and for
  /// the lease. The leader's messages carry it, and the answers return it.
  private long round;

  private long now;

  private final LeaderTransfer transfer;

  RaftLeader(Raft raft, long now) {
    this.raft = raft;
    this.transfer = new LeaderTransfer(raft.self);
    this.now = now;
    this.journaled = raft.log.lastIndex();
    this.firstIndex = journaled + 1;
    this.contact = new QuorumContact(raft.self, raft.quorum, now);
    this.lease = new Lease(raft.era, heartbeat());
    for (var other : raft.others) {
      progress.put(other, new FollowerProgress(other, firstIndex, now));
    }
  }

  /// Appends a no-op. Once it is decided, all earlier entries are decided too (3.6.2, 6.4).
  void begin() {
    append(new Payload.NoOp());
  }

  /// Sets the time of the current step.
  void beginStep(long now) {
    this.now = now;
  }

  private void append(Payload payload) {
    raft.log.append(new Entry(raft.log.lastIndex() + 1, raft.term(), payload));
  }

  private boolean ending() {
    return raft.log.stopSign() != Long.MAX_VALUE;
  }

  void propose(Payload payload, Effects out) {
    if (ending()) {
      out.refused(payload, Refusal.ENDING);
    } else if (transfer.isUnderWay()) {
      out.refused(payload, Refusal.TRANSFERRING);
    } else if (raft.log.undecidedBytes() + payload.size() > raft.self.limits().undecidedBytes()
        && raft.log.undecidedBytes() > 0) {
      out.refused(payload, Refusal.FULL);
    } else {
      append(payload);
    }
  }

  void onReadBarrier(ReadId id, Effects out) {
    if (ending()) {
      out.readLost(id);
    } else if (mayAnswerAlone()) {
      out.readReady(id, reads.index(raft.log.decided()));
    } else {
      reads.ask(id);
    }
  }

  /// Whether a leader lease lets the leader answer reads without a heartbeat round to confirm its
  /// leadership (thesis 6.4.1).
  private boolean mayAnswerAlone() {
    return lease.holds(now) && !transfer.isUnderWay() && raft.log.decided() >= firstIndex;
  }

  Standing standing() {
    long decided = raft.log.decided();
    boolean hasIndex = decided >= firstIndex && !ending();
    return new Standing(
        raft.term(), journaled, hasIndex ? reads.index(decided) : Standing.NO_INDEX);
  }

  void mark(long index) {
    reads.mark(index);
  }

  // The methods below handle the answers of the followers.

  void onAppended(ReplicaId from, RaftMessage.Appended answer, Effects out) {
    if (from.equals(raft.self.id())) {
      matchedHere = Math.max(matchedHere, answer.matched());
      decide(out);
      return;
    }
    var peer = recordAnswer(from, answer.round(), out);
    peer.onAcknowledged(Math.min(answer.matched(), raft.log.lastIndex()));
    transfer.onFollowing(from, now);
    decide(out);
  }

  void onConflict(ReplicaId from, RaftMessage.Conflict answer, Effects out) {
    var peer = recordAnswer(from, answer.round(), out);
    if (answer.previous() <= peer.matched || answer.previous() >= peer.next) {
      return; // the answer is stale: the logs have matched since, or the member was probed again
    }
    var log = raft.log;
    if (answer.hint().index() < log.base().index()) {
      peer.markBehind();
      tellBehind(peer, out);
    } else {
      // Probe next at the last index at which the two logs may still match (thesis 3.5, conflicting
      // terms).
      peer.probe(log.lastUpToTerm(answer.hint().index(), answer.hint().term()) + 1);
    }
  }

  void onPosition(ReplicaId from, RaftMessage.Position answer, Effects out) {
    var peer = recordAnswer(from, answer.round(), out);
    if (peer.state != FollowerProgress.State.BEHIND) {
      return;
    }
    if (answer.decided() >= raft.log.base().index()) {
      peer.probe(Math.min(answer.decided(), raft.log.lastIndex()) + 1);
    } else if (answer.decided() > peer.position) {
      // The member makes progress, but the leader has dropped further entries from memory
      // meanwhile. Tell the member at once, so that it continues to fetch.
      peer.position = answer.decided();
      tellBehind(peer, out);
    }
  }

  void onConfirmed(ReplicaId from, long round, Effects out) {
    recordAnswer(from, round, out);
  }

  private FollowerProgress recordAnswer(ReplicaId from, long round, Effects out) {
    var peer = peer(from);
    peer.lastHeard = now;
    if (round > peer.round) {
      peer.round = round;
      confirm(out);
    }
    return peer;
  }

  private FollowerProgress peer(ReplicaId id) {
    var peer = progress.get(id);
    if (peer == null) {
      throw new IllegalArgumentException(id + " is not a member of era " + raft.era.number());
    }
    return peer;
  }

  private Predicate<ReplicaId> followed(long which) {
    return id -> id.equals(raft.self.id()) || peer(id).round >= which;
  }

  private void confirm(Effects out) {
    lease.confirm(raft.quorum, this::followed);
    reads.confirm(raft.quorum, this::followed, out);
  }

  /// Decides the entries of this term that a quorum holds durably, and all before them (thesis
  /// 3.6.2, R7).
  private void decide(Effects out) {
    long upTo =
        raft.quorum.decidedUpTo(id -> id.equals(raft.self.id()) ? matchedHere : peer(id).matched);
    if (upTo >= firstIndex && upTo > raft.log.decided()) {
      long before = raft.log.decided();
      raft.decideUpTo(upTo, out);
      long from = Math.max(before, raft.log.base().index()) + 1;
      notices.onDecided(now, from, raft.log.decided(), raft.log::entry, id -> tellOrigin(id, out));
    }
  }

  private void tellOrigin(ReplicaId id, Effects out) {
    var origin = progress.get(id);
    if (origin != null) {
      tellDecided(origin, out);
    }
  }

  void onAwaits(Input.Awaits wish) {
    notices.onAwaits(wish);
  }

  private void tellDecided(FollowerProgress peer, Effects out) {
    if (peer.decidedTold < raft.log.decided() && peer.state != FollowerProgress.State.BEHIND) {
      peer.decidedTold = raft.log.decided();
      out.send(peer.id, new RaftMessage.Decide(raft.term(), raft.log.decided()));
    }
  }

  // The methods below handle the leader's timers and send its messages.

  void tick(Effects out) {
    if (contact.isLost(now, raft.self.timing().electionNanos(), id -> peer(id).lastHeard)) {
      raft.stepDown(now, raft.term(), Reason.NO_QUORUM.cause(), out);
      return;
    }
    if (transfer.expire(now)) {
      if (raft.isImpaired()) {
        raft.stepDown(now, raft.term(), Reason.IMPAIRED.cause(), out);
        return;
      }
    }
    if (notices.isDue(now)) {
      notices.onAllTold();
      progress.values().forEach(peer -> tellDecided(peer, out));
    }
  }

  /// Journals all entries of this step in one record, and sends them to the followers at the same
  /// time (thesis 10.2.1).
  void flush(Effects out) {
    var log = raft.log;
    if (log.lastIndex() > journaled) {
      out.journal(new RaftRecord.Log(journaled + 1, log.range(journaled + 1, log.lastIndex())));
      journaled = log.lastIndex();
      out.sendDurably(raft.self.id(), new RaftMessage.Appended(raft.term(), round, journaled));
    }
    beginReads(out);
    if (lease.needsRound(now)) {
      beginRound();
    }
    for (var peer : progress.values()) {
      replicate(peer, out);
    }
    notices.tellAwaiting(log.decided(), id -> tellDecided(peer(id), out));
    var successor = transfer.untold();
    if (successor != null && peer(successor).matched == log.lastIndex()) {
      transfer.onTold(now);
      lease.giveUp();
      out.send(successor, new RaftMessage.TimeoutNow(raft.term()));
    }
  }

  private void beginReads(Effects out) {
    if (raft.log.decided() >= firstIndex && reads.wantRound()) {
      beginRound();
      reads.begin(round, raft.log.decided());
      confirm(out);
      for (var voter : raft.era.voters()) {
        if (!voter.equals(raft.self.id())) {
          out.send(voter, new RaftMessage.Confirm(raft.term(), round));
        }
      }
    }
  }

  private void beginRound() {
    round++;
    lease.onRoundBegan(round, now);
  }

  private void replicate(FollowerProgress peer, Effects out) {
    var log = raft.log;
    if (peer.state != FollowerProgress.State.BEHIND && peer.next - 1 < log.base().index()) {
      peer.markBehind();
    }
    boolean silent = peer.lastSent == Long.MIN_VALUE || now - peer.lastSent >= heartbeat();
    if (peer.state == FollowerProgress.State.BEHIND) {
      if (silent) {
        tellBehind(peer, out);
      }
      return;
    }
    if (silent) {
      peer.probeSent &=
          now - peer.probedAt < heartbeat() + raft.self.links().underWayNanos(peer.id);
      askForLife(peer, out);
    }
    while (peer.next <= log.lastIndex() && peer.maySend(raft.self.limits().inFlightBytes())) {
      send(peer, log.slice(peer.next, raft.self.limits().messageBytes()), out);
      silent = false;
    }
    if (silent) {
      send(peer, List.of(), out);
    }
  }

  /// Asks a silent member for a sign of life. Unlike an acknowledgement, the answer does not wait
  /// for the member's disk. So slow disks do not make a leader step down.
  private void askForLife(FollowerProgress peer, Effects out) {
    if (now - peer.lastHeard >= 2 * heartbeat()) {
      out.send(peer.id, new RaftMessage.Confirm(raft.term(), round));
    }
  }

  private void send(FollowerProgress peer, List<Entry> entries, Effects out) {
    var log = raft.log;
    var previous = new Point(peer.next - 1, log.termAt(peer.next - 1));
    peer.lastSent = now;
    peer.decidedTold = log.decided();
    out.send(peer.id, new RaftMessage.Append(raft.term(), round, previous, entries, log.decided()));
    if (!entries.isEmpty()) {
      peer.onSent(now, entries.getLast().index(), Entry.size(entries));
    }
  }

  private void tellBehind(FollowerProgress peer, Effects out) {
    peer.lastSent = now;
    out.send(peer.id, new RaftMessage.Behind(raft.term(), round, raft.log.decided()));
  }

  private long heartbeat() {
    return raft.self.timing().heartbeatNanos();
  }

  long nextDeadline() {
    long deadline = Math.min(contact.nextDeadline(), notices.nextDeadline());
    for (var peer : progress.values()) {
      deadline = Math.min(deadline, peer.lastSent + heartbeat());
    }
    return Math.min(deadline, transfer.nextDeadline());
  }

  // The methods below transfer and end the leadership.

  /// Starts a leadership transfer. The leader rejects proposals until the target has all entries
  /// and has been asked to start an election, or an election timeout has passed (thesis 3.10).
  void transfer(ReplicaId to) {
    if (raft.era.voters().contains(to) && !to.equals(raft.self.id())) {
      transfer.begin(to, now);
    }
  }

  /// Transfers leadership because this member is impaired, or steps down if no other voter is
  /// heard.
  void onImpaired(Effects out) {
    if (!transfer.isUnderWay()) {
      var successor = TransferTarget.among(raft.era, peers(), raft.self);
      if (successor == null) {
        raft.stepDown(now, raft.term(), Reason.IMPAIRED.cause(), out);
      } else {
        transfer(successor);
      }
    }
  }

  /// Ends the leadership. Entries that were not journaled yet are dropped, and their proposals
  /// rejected.
  void end(Effects out) {
    var log = raft.log;
    if (log.lastIndex() > journaled) {
      var unsaid = log.range(journaled + 1, log.lastIndex());
      log.truncateFrom(journaled + 1);
      for (var entry : unsaid) {
        if (!(entry.payload() instanceof Payload.NoOp)) {
          out.refused(entry.payload(), Refusal.NOT_LEADER);
        }
      }
    }
    reads.loseAll(out);
  }

  String phase() {
    if (transfer.isUnderWay()) {
      return "transferring leadership";
    }
    return raft.log.decided() < firstIndex ? "taking over" : "";
  }

  List<Status.Peer> peers() {
    var peers = new ArrayList<Status.Peer>();
    for (var peer : progress.values()) {
      var state = peer.state.name().toLowerCase(java.util.Locale.ROOT);
      peers.add(new Status.Peer(peer.id, state, peer.matched, now - peer.lastHeard));
    }
    return peers;
  }
}
