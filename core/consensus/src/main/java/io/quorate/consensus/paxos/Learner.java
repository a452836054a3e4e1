package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Input;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/// A learner: finds out which values are chosen ("Paxos Made Simple" 2.3), and decides slots in
/// order.
///
/// The leader is the distinguished learner, which counts the acceptances. It tells the other
/// members up to which slot all values are chosen, and under which ballot. A member's own value for
/// a slot is the chosen one only if it was accepted under that ballot (P6). Otherwise the member
/// asks for the value.
final class Learner {
  private static final long NEVER = Long.MIN_VALUE;

  private final MultiPaxos paxos;

  /// The ballot of the latest commit message, in which a leader has announced chosen slots.
  private Ballot ballot = Ballot.NONE;

  private long upTo;

  /// The slot up to which the accepted values in the log have been checked against the leader's
  /// latest commit message.
  private long compared;

  /// The highest slot that any member reported as decided.
  private long known;

  /// The last slot that the pending request for chosen values asks for, and the time at which that
  /// request was sent.
  private long askedUpTo;

  private long askedAt = NEVER;

  Learner(MultiPaxos paxos) {
    this.paxos = paxos;
  }

  /// Handles the leader's announcement that all slots up to `chosenUpTo` are chosen.
  void onCommit(long now, ReplicaId from, Ballot newest, long chosenUpTo, Effects out) {
    if (!newest.equals(ballot)) {
      ballot = newest;
      upTo = 0;
      compared = paxos.log.decided();
    }
    upTo = Math.max(upTo, chosenUpTo);
    paxos.log.chooseAll(Math.max(compared, paxos.log.decided()) + 1, upTo, ballot);
    compared = Math.max(compared, upTo);
    paxos.advance(out);
    onChosenElsewhere(now, from, chosenUpTo, out);
  }

  /// Marks slots as chosen after this member has counted their acceptances itself, as a second
  /// learner besides the leader.
  void onCounted(Input.Counted counted, Effects out) {
    var log = paxos.log;
    log.chooseAll(log.decided() + 1, counted.upTo(), Ballot.of(counted.term()));
    paxos.advance(out);
  }

  /// Notes that new values were accepted from `slot` on, so that the next commit message is checked
  /// against these slots again.
  void onAccepted(long slot) {
    compared = Math.min(compared, slot - 1);
  }

  /// Notes that another member has decided all slots up to `chosenUpTo`, and asks that member for
  /// the values that are missing here.
  void onChosenElsewhere(long now, ReplicaId from, long chosenUpTo, Effects out) {
    known = Math.max(known, chosenUpTo);
    ask(now, from, out);
  }

  /// Asks a member for the first chosen values that are missing here, unless the answer to an
  /// earlier request for them may still be in flight.
  private void ask(long now, ReplicaId from, Effects out) {
    var log = paxos.log;
    long first = log.decided() + 1;
    boolean asked =
        askedAt != NEVER
            && first <= askedUpTo
            && now - askedAt
                < paxos.self.timing().heartbeatNanos() + paxos.self.links().underWayNanos(from);
    if (first > known || asked || log.ended()) {
      return;
    }
    askedAt = now;
    askedUpTo = Math.min(known, log.firstChosen() - 1);
    out.send(from, new PaxosMessage.Learn(first, askedUpTo));
  }

  void learn(ReplicaId from, PaxosMessage.Learn learn, Effects out) {
    var log = paxos.log;
    if (learn.from() > log.decided()) {
      return;
    }
    if (learn.from() <= log.base()) {
      out.send(from, new PaxosMessage.Behind(log.decided()));
      return;
    }
    var entries = new ArrayList<Entry>();
    long room = paxos.self.limits().messageBytes();
    for (var proposal : log.from(learn.from()).values()) {
      var entry = proposal.entry();
      room -= entry.size();
      if (entry.index() > Math.min(learn.to(), log.decided()) || (room < 0 && !entries.isEmpty())) {
        break;
      }
      entries.add(entry);
    }
    if (!entries.isEmpty()) {
      out.send(from, new PaxosMessage.Learnt(entries));
    }
  }

  void onLearnt(long now, ReplicaId from, List<Entry> entries, Effects out) {
    long before = paxos.log.decided();
    learn(entries, out);
    paxos.advance(out);
    askedAt = paxos.log.decided() > before ? NEVER : askedAt;
    onChosenElsewhere(now, from, entries.getLast().index(), out);
  }

  /// Learns chosen values. Values that are already in the log are not journaled again.
  void learn(List<Entry> entries, Effects out) {
    var log = paxos.log;
    var fresh = new ArrayList<Entry>();
    for (var entry : entries) {
      var held = log.at(entry.index());
      log.learn(entry);
      if (entry.index() > log.decided() && (held == null || !held.hasValueOf(entry))) {
        fresh.add(entry);
      }
    }
    if (!fresh.isEmpty()) {
      out.journal(new PaxosRecord.Learnt(List.copyOf(fresh)));
    }
  }

  void onBehind(ReplicaId from, long decided, Effects out) {
    if (decided > paxos.log.decided()) {
      out.behind(from, decided);
    }
  }

  /// Drops all slots up to `point`, because the replica has caught up to that slot.
  void onCaughtUp(long point, Effects out) {
    if (point > paxos.log.decided()) {
      askedAt = NEVER;
      paxos.log.resetTo(point);
      paxos.advance(out);
    }
  }
}
