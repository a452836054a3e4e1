package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.Payload;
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
import java.util.NavigableMap;
import java.util.function.Predicate;

/// The distinguished proposer after phase 1. It runs phase 2 for any number of slots at a time
/// ("Paxos Made Simple" 3), and counts acceptances as the distinguished learner (2.3). It steps
/// down if no quorum answers, and transfers leadership on request.
final class PaxosLeader implements PaxosRole {

  private final MultiPaxos paxos;
  private final Ballot ballot;
  private final Replicator replicator;
  private final SlotSet acceptedHere;
  private final QuorumContact contact;
  private final ReadIndexRounds reads = new ReadIndexRounds();
  private final DecisionNotices notices = new DecisionNotices();

  /// The proposals made in this step, which the leader has neither accepted itself nor sent yet.
  private List<Entry> fresh = new ArrayList<>();

  private long freshBytes;

  /// The next slot to propose for.
  private long next;

  /// The slot of the no-op that this leader has proposed after all slots of earlier ballots. Reads
  /// wait until that slot is decided, because everything that earlier ballots have chosen is then
  /// decided too (P12).
  private long firstOwn;

  /// Whether the leader has proposed a stop-sign. No further proposal may follow a stop-sign.
  private boolean ending;

  /// The number of the latest ballot check, with which the leader asks whether a member has
  /// promised a higher ballot. All messages carry this number, and answers echo it.
  private long round;

  /// A slot that another member had decided before this leader did, and the time at which the
  /// leader learned of it.
  private long aheadUpTo;

  private long aheadSince;

  private long now;

  private final LeaderTransfer transfer;

  PaxosLeader(MultiPaxos paxos, long now) {
    this.paxos = paxos;
    this.transfer = new LeaderTransfer(paxos.self);
    this.ballot = paxos.promised();
    this.now = now;
    this.next = paxos.log.decided() + 1;
    this.acceptedHere = new SlotSet(next - 1);
    this.contact = new QuorumContact(paxos.self, paxos.quorum, now);
    this.replicator = new Replicator(paxos, now);
  }

  /// Proposes for each open slot the value with the highest ballot that phase 1 has found, a no-op
  /// for each gap (P4), and one more no-op at the end. It proposes nothing after a stop-sign (P11).
  void begin(NavigableMap<Long, Proposal> promised) {
    long last = promised.isEmpty() ? 0 : promised.lastKey();
    while (next <= last && !ending) {
      var proposal = promised.get(next);
      var payload = proposal == null ? new Payload.NoOp() : proposal.entry().payload();
      if (paxos.log.isChosen(next)) {
        next++;
        ending = payload instanceof Payload.StopSign;
      } else {
        propose(payload);
      }
    }
    if (!ending) {
      propose(new Payload.NoOp());
    }
    firstOwn = next - 1;
  }

  /// Sets the time of the current step.
  void beginStep(long now) {
    this.now = now;
  }

  Ballot ballot() {
    return ballot;
  }

  private void propose(Payload payload) {
    require(!ending, "slot %d follows a stop-sign", next);
    var entry = new Entry(next++, 0, payload);
    fresh.add(entry);
    freshBytes += entry.size();
    ending = payload instanceof Payload.StopSign;
  }

  void propose(Payload payload, Effects out) {
    long undecided = paxos.log.undecidedBytes() + freshBytes;
    if (ending) {
      out.refused(payload, Refusal.ENDING);
    } else if (transfer.isUnderWay()) {
      out.refused(payload, Refusal.TRANSFERRING);
    } else if (undecided > 0 && undecided + payload.size() > paxos.self.limits().undecidedBytes()) {
      out.refused(payload, Refusal.FULL);
    } else {
      propose(payload);
    }
  }

  /// Proposes no-ops for the unused slots up to `upTo`, because a read on another member waits for
  /// these slots. Phase 1 found no values for them.
  void onFill(long upTo) {
    var noOp = new Payload.NoOp();
    while (next <= upTo
        && !ending
        && !transfer.isUnderWay()
        && paxos.log.undecidedBytes() + freshBytes + noOp.size()
            <= paxos.self.limits().undecidedBytes()) {
      propose(noOp);
    }
  }

  void onReadBarrier(ReadId id, Effects out) {
    if (ending) {
      out.readLost(id);
    } else {
      reads.ask(id);
    }
  }

  /// Returns the read index that this leader reports; see [Standing#readIndex].
  long readIndex() {
    long decided = paxos.log.decided();
    return decided >= firstOwn && !ending ? reads.index(decided) : Standing.NO_INDEX;
  }

  void mark(long index) {
    reads.mark(index);
  }

  /// Whether one of these chosen values differs from what this ballot has proposed. A higher ballot
  /// must then have chosen it, and the value that was accepted in that slot under this ballot must
  /// not be reported as chosen.
  boolean contradicts(List<Entry> chosen) {
    long said = fresh.isEmpty() ? next : fresh.getFirst().index();
    for (var entry : chosen) {
      var held = paxos.log.at(entry.index());
      if (entry.index() > paxos.log.decided()
          && (entry.index() >= said || held == null || !held.hasValueOf(entry))) {
        return true;
      }
    }
    return false;
  }

  // The methods below handle the answers of the acceptors.

  void onAccepted(ReplicaId from, PaxosMessage.Accepted answer, Effects out) {
    var runs = proposed(answer.slots());
    if (from.equals(paxos.self.id())) {
      for (var run : runs) {
        for (long slot = run.first(); slot <= run.last(); slot++) {
          acceptedHere.add(slot);
        }
      }
    } else {
      var peer = recordAnswer(from, answer.round(), out);
      peer.onAccepted(now, answer.slots(), answer.decided());
      onDecidedThere(from, answer.decided(), out);
    }
    choose(runs, out);
  }

  /// Returns those of the accepted slots that this leader has proposed under its ballot and that
  /// are still undecided.
  private List<Slots> proposed(List<Slots> accepted) {
    var runs = new ArrayList<Slots>(accepted.size());
    for (var run : accepted) {
      long first = Math.max(run.first(), paxos.log.decided() + 1);
      long last = Math.min(run.last(), next - 1);
      if (first <= last) {
        runs.add(new Slots(first, last));
      }
    }
    return runs;
  }

  /// Marks each of these slots as chosen if a quorum has accepted it under this ballot, in any
  /// order (2.2, P5).
  private void choose(List<Slots> runs, Effects out) {
    var log = paxos.log;
    for (var run : runs) {
      for (long slot = run.first(); slot <= run.last(); slot++) {
        long which = slot;
        if (log.isOpen(slot, ballot) && paxos.quorum.decides(id -> hasAccepted(id, which))) {
          log.choose(slot, ballot);
        }
      }
    }
    long before = log.decided();
    paxos.advance(out);
    if (log.decided() > before) {
      acceptedHere.addUpTo(log.decided());
      replicator.decidedUpTo(log.decided());
      long from = Math.max(before, log.base()) + 1;
      notices.onDecided(now, from, log.decided(), log::entry, id -> replicator.tellOrigin(id, out));
    }
  }

  void onAwaits(Input.Awaits wish) {
    notices.onAwaits(wish);
  }

  private boolean hasAccepted(ReplicaId id, long slot) {
    return id.equals(paxos.self.id())
        ? acceptedHere.contains(slot)
        : replicator.get(id).accepted.contains(slot);
  }

  void onChecked(ReplicaId from, PaxosMessage.Checked answer, Effects out) {
    var peer = recordAnswer(from, answer.round(), out);
    peer.onAccepted(now, List.of(), answer.decided());
    onDecidedThere(from, answer.decided(), out);
  }

  /// Asks for the values of slots that another member has decided before this leader. Slots marked
  /// with `Consensus.mark` are an exception: the member at which a write arrived routinely decides
  /// them first, because it counts the acceptances itself. For such slots, the leader instead waits
  /// for the acceptances that are in flight.
  private void onDecidedThere(ReplicaId member, long decided, Effects out) {
    if (aheadUpTo <= paxos.log.decided()) {
      aheadUpTo = decided;
      aheadSince = now;
    }
    if (decided > reads.index(paxos.log.decided())
        || now - aheadSince >= paxos.self.timing().electionNanos()) {
      paxos.learner.onChosenElsewhere(now, member, decided, out);
    }
  }

  private AcceptorProgress recordAnswer(ReplicaId from, long answered, Effects out) {
    var peer = replicator.get(from);
    peer.lastHeard = now;
    if (answered > peer.round) {
      peer.round = answered;
      reads.confirm(paxos.quorum, this::followed, out);
    }
    transfer.onFollowing(from, now);
    tellToTakeOver(out);
    return peer;
  }

  private Predicate<ReplicaId> followed(long which) {
    return id -> id.equals(paxos.self.id()) || replicator.get(id).round >= which;
  }

  // The methods below handle the leader's timers and the end of a step.

  void tick(Effects out) {
    long election = paxos.self.timing().electionNanos();
    if (contact.isLost(now, election, id -> replicator.get(id).lastHeard)) {
      paxos.stepDown(now, Reason.NO_QUORUM.cause(), out);
      return;
    }
    if (transfer.expire(now)) {
      if (paxos.isImpaired()) {
        paxos.stepDown(now, Reason.IMPAIRED.cause(), out);
        return;
      }
    }
    if (notices.isDue(now)) {
      notices.onAllTold();
      replicator.tellChosen(out);
    }
  }

  /// Accepts all proposals of this step in one record, and sends them to the voters at the same
  /// time.
  void flush(Effects out) {
    acceptFresh(out);
    if (paxos.log.decided() >= firstOwn && !ending && reads.wantRound()) {
      round++;
      reads.begin(round, paxos.log.decided());
      reads.confirm(paxos.quorum, this::followed, out);
      replicator.check(now, round, out);
    }
    replicator.flush(now, round, next, out);
    notices.tellAwaiting(paxos.log.decided(), id -> replicator.tellChosen(replicator.get(id), out));
  }

  private void acceptFresh(Effects out) {
    if (fresh.isEmpty()) {
      return;
    }
    var entries = List.copyOf(fresh);
    entries.forEach(entry -> paxos.log.accept(ballot, entry));
    fresh.clear();
    freshBytes = 0;
    out.journal(new PaxosRecord.Accepted(ballot, entries));
    out.sendDurably(
        paxos.self.id(),
        new PaxosMessage.Accepted(ballot, round, Slots.of(entries), paxos.log.decided()));
  }

  long nextDeadline() {
    long deadline =
        Math.min(
            replicator.nextDeadline(), Math.min(contact.nextDeadline(), notices.nextDeadline()));
    return Math.min(deadline, transfer.nextDeadline());
  }

  // The methods below transfer and end the leadership.

  /// Transfers leadership: tells another voter to start phase 1, and rejects proposals until it
  /// does or an election timeout has passed. That voter gets whatever it lacks through its own
  /// phase 1.
  void transfer(ReplicaId to, Effects out) {
    if (paxos.era.voters().contains(to) && !to.equals(paxos.self.id())) {
      transfer.begin(to, now);
      tellToTakeOver(out);
    }
  }

  private void tellToTakeOver(Effects out) {
    var successor = transfer.untold();
    if (successor != null) {
      transfer.onTold(now);
      out.send(successor, new PaxosMessage.TakeOver(ballot));
    }
  }

  /// Transfers leadership because this member is impaired, or steps down if no other voter is
  /// heard.
  void onImpaired(Effects out) {
    if (!transfer.isUnderWay()) {
      var successor = TransferTarget.among(paxos.era, peers(), paxos.self);
      if (successor == null) {
        paxos.stepDown(now, Reason.IMPAIRED.cause(), out);
      } else {
        transfer(successor, out);
      }
    }
  }

  /// Ends the leadership. Proposals that were not accepted here yet are dropped and rejected.
  void end(Effects out) {
    for (var entry : fresh) {
      if (!(entry.payload() instanceof Payload.NoOp)) {
        out.refused(entry.payload(), Refusal.NOT_LEADER);
      }
    }
    fresh = List.of();
    reads.loseAll(out);
  }

  String phase() {
    if (transfer.isUnderWay()) {
      return "transferring leadership, ballot " + ballot;
    }
    return (paxos.log.decided() < firstOwn ? "taking over, ballot " : "ballot ") + ballot;
  }

  List<Status.Peer> peers() {
    return replicator.status(now);
  }
}
