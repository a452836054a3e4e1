package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ElectionEvent.Reason;
import io.quorate.consensus.Entry;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/// An acceptor: promises ballots and accepts proposals ("Paxos Made Simple" 2.2).
///
/// It accepts a proposal unless it has promised a higher ballot (P2). It keeps an accepted value
/// until it holds the value that was chosen for that slot (P9).
///
/// Once it knows the chosen value of a slot, it journals nothing more for that slot. So the latest
/// record of such a slot always holds the chosen value. It still acknowledges a proposal of that
/// same value under any later ballot, because no other value can be chosen there.
final class Acceptor {
  private final MultiPaxos paxos;
  private Ballot promised;

  Acceptor(MultiPaxos paxos, Ballot promised) {
    this.paxos = paxos;
    this.promised = promised;
  }

  Ballot promised() {
    return promised;
  }

  /// Promises a ballot. The promise is durable before any later message is sent.
  void promise(Ballot ballot, Effects out) {
    require(promised.isBelow(ballot), "ballot %s promised after %s", ballot, promised);
    promised = ballot;
    out.journal(new PaxosRecord.Promised(ballot));
  }

  /// Handles a prepare request (phase 1). A prepare for a higher ballot gets no answer while this
  /// member still hears another leader, unless that leader is transferring leadership to the
  /// proposer.
  void onPrepare(long now, ReplicaId from, PaxosMessage.Prepare prepare, Effects out) {
    if (prepare.ballot().isBelow(promised)) {
      var why =
          prepare.ballot().round() == promised.round()
              ? Reason.VOTED.cause(paxos.era.voters().get(promised.place() - 1))
              : Reason.TERM_OVER.cause();
      paxos.reporter.refused(from, prepare.ballot().number(), why, out);
      out.send(from, new PaxosMessage.Outdated(promised));
      return;
    }
    if (promised.isBelow(prepare.ballot())) {
      if (paxos.election.refuses(from, now) && !prepare.transfer()) {
        paxos.election.reportRefusal(from, prepare.ballot(), out);
        return;
      }
      paxos.stepDown(now, PaxosElection.causeOfBid(from, prepare.transfer()), out);
      promise(prepare.ballot(), out);
      answerAll(from, prepare.from(), out);
    } else {
      answer(from, prepare.from(), out);
    }
  }

  /// Answers a prepare request by sending all parts of the promise at once. A distant proposer
  /// would otherwise wait a round trip for each part.
  private void answerAll(ReplicaId to, long from, Effects out) {
    long next = from;
    while (next != PaxosMessage.Promise.END) {
      next = answer(to, next, out);
    }
  }

  /// Sends one part of the promise (1b), of bounded size: the proposals from a slot on, and the
  /// slot to ask for next. The acceptor keeps no state between the parts. Under the promise, a
  /// reported proposal can only be replaced by the chosen value.
  ///
  /// @return the slot to ask for next
  long answer(ReplicaId to, long from, Effects out) {
    var log = paxos.log;
    var proposals = new ArrayList<Proposal>();
    long room = paxos.self.limits().messageBytes();
    long next = PaxosMessage.Promise.END;
    for (var proposal : log.from(Math.max(from, log.base() + 1)).values()) {
      room -= proposal.entry().size();
      if (room < 0 && !proposals.isEmpty()) {
        next = proposal.entry().index();
        break;
      }
      proposals.add(proposal);
    }
    out.sendDurably(to, new PaxosMessage.Promise(promised, from, log.base(), proposals, next));
    return next;
  }

  /// Handles an accept request (phase 2) for the ballot that this acceptor has promised.
  void onAccept(ReplicaId leader, PaxosMessage.Accept accept, Effects out) {
    require(
        accept.ballot().equals(promised),
        "accepted ballot %s, but promised %s",
        accept.ballot(),
        promised);
    var log = paxos.log;
    var fresh = new ArrayList<Entry>();
    var accepted = new ArrayList<Entry>();
    for (var entry : accept.entries()) {
      if (log.isOpen(entry.index(), promised) || log.isChosenAs(entry)) {
        accepted.add(entry);
      } else if (!log.isChosen(entry.index()) && hasRoom(entry)) {
        log.accept(promised, entry);
        fresh.add(entry);
        accepted.add(entry);
      }
    }
    if (!fresh.isEmpty()) {
      out.journal(new PaxosRecord.Accepted(promised, List.copyOf(fresh)));
      paxos.learner.onAccepted(fresh.getFirst().index());
    }
    out.sendDurably(
        leader,
        new PaxosMessage.Accepted(promised, accept.round(), Slots.of(accepted), log.decided()));
  }

  /// Whether there is room to accept an entry. A member that is catching up also accepts proposals,
  /// up to a limit, and learns the values of the remaining slots later. The limit is twice the size
  /// of the undecided entries that a leader may have.
  private boolean hasRoom(Entry entry) {
    return paxos.log.undecidedBytes() + entry.size() <= 2 * paxos.self.limits().undecidedBytes()
        || entry.index() == paxos.log.decided() + 1;
  }
}
