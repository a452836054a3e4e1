package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Answers read barriers without the leader, if the era allows it.
///
/// The member asks each acceptor for the highest slot that it has accepted, and waits for the
/// answers of a phase 1 quorum. That quorum overlaps every quorum that has chosen a value. So the
/// barrier can be answered once the highest reported slot is decided here. The barriers of a step
/// share one such query, called a *question*. Several questions may be under way, and an answer
/// also counts for all earlier questions.
///
/// A slot that was accepted but not chosen stays open until it is proposed again. The member asks
/// the leader to propose it. Without a leader, the next elected leader proposes it. A barrier is
/// dropped after two election timeouts.
final class QuorumReads {
  private static final long NEVER = Long.MAX_VALUE;

  /// Read barriers that wait for the acceptors to answer one query for their highest accepted slot,
  /// or any later query.
  private record Asking(long question, long since, List<ReadId> barriers) {}

  private record Waiting(long slot, long since, List<ReadId> barriers) {}

  private final MultiPaxos paxos;

  /// For each acceptor, the number of the latest query for its highest accepted slot that it has
  /// answered.
  private final Map<ReplicaId, Long> answered = new TreeMap<>();

  private final List<ReadId> collecting = new ArrayList<>();
  private final ArrayDeque<Asking> asking = new ArrayDeque<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private long questions;

  /// The highest accepted slot in all answers since the last moment at which no query was pending.
  private long highest;

  private long askAgainAt = NEVER;

  QuorumReads(MultiPaxos paxos) {
    this.paxos = paxos;
  }

  void onReadBarrier(ReadId id) {
    collecting.add(id);
  }

  /// Sends one query for the highest accepted slot to the acceptors, on behalf of all new read
  /// barriers.
  void flush(long now, Effects out) {
    if (collecting.isEmpty()) {
      return;
    }
    highest = Math.max(asking.isEmpty() ? 0 : highest, paxos.log.last());
    asking.addLast(new Asking(++questions, now, List.copyOf(collecting)));
    collecting.clear();
    askAgainAt = Math.min(askAgainAt, now + paxos.self.timing().heartbeatNanos());
    answered.put(paxos.self.id(), questions);
    askRest(out);
    answerIfKnown(out);
  }

  private boolean hasAnswered(ReplicaId acceptor, long question) {
    return answered.getOrDefault(acceptor, 0L) >= question;
  }

  private void askRest(Effects out) {
    var question = new ReadId(paxos.self.incarnation(), questions);
    for (var voter : paxos.era.voters()) {
      if (!hasAnswered(voter, questions)) {
        out.send(voter, new PaxosMessage.AskAccepted(question));
      }
    }
  }

  void onAskAccepted(ReplicaId from, ReadId question, Effects out) {
    out.send(from, new PaxosMessage.HighestAccepted(question, paxos.log.last()));
  }

  void onHighestAccepted(ReplicaId from, PaxosMessage.HighestAccepted answer, Effects out) {
    var read = answer.read();
    if (!asking.isEmpty()
        && read.incarnation() == paxos.self.incarnation()
        && read.number() >= asking.getFirst().question) {
      answered.merge(from, read.number(), Math::max);
      highest = Math.max(highest, answer.slot());
      answerIfKnown(out);
    }
  }

  private void answerIfKnown(Effects out) {
    while (!asking.isEmpty()
        && paxos.quorum.elects(id -> hasAnswered(id, asking.getFirst().question))) {
      var known = asking.removeFirst();
      waiting.add(new Waiting(highest, known.since, known.barriers));
    }
    onDecided(out);
  }

  /// Answers the read barriers whose slots are decided now. Barriers that reach a stop-sign must be
  /// requested again in the next era.
  void onDecided(Effects out) {
    long decided = paxos.log.decided() - (paxos.log.ended() ? 1 : 0);
    for (var each : waiting) {
      if (each.slot <= decided) {
        each.barriers.forEach(id -> out.readReady(id, each.slot));
      }
    }
    waiting.removeIf(each -> each.slot <= decided);
    if (paxos.log.ended()) {
      loseAll(out);
    }
  }

  /// Repeats a query to the acceptors that may have been lost, and asks the leader to fill the open
  /// slots that reads wait for.
  void tick(long now, Effects out) {
    if (now < askAgainAt) {
      return;
    }
    long oldest = now - 2 * paxos.self.timing().electionNanos();
    while (!asking.isEmpty() && asking.getFirst().since <= oldest) {
      asking.removeFirst().barriers.forEach(out::readLost);
    }
    for (var each : waiting) {
      if (each.since <= oldest) {
        each.barriers.forEach(out::readLost);
      }
    }
    waiting.removeIf(each -> each.since <= oldest);
    if (!asking.isEmpty()) {
      askRest(out);
    }
    fillOpen(out);
    boolean idle = asking.isEmpty() && waiting.isEmpty();
    askAgainAt = idle ? NEVER : now + paxos.self.timing().heartbeatNanos();
  }

  private void fillOpen(Effects out) {
    var leader = paxos.leader();
    if (waiting.isEmpty() || leader == null) {
      return;
    }
    long open = waiting.getLast().slot;
    if (paxos.role() instanceof PaxosLeader self) {
      self.onFill(open);
    } else {
      out.send(leader, new PaxosMessage.Fill(open));
    }
  }

  long nextDeadline() {
    return askAgainAt;
  }

  void loseAll(Effects out) {
    asking.forEach(each -> each.barriers.forEach(out::readLost));
    collecting.forEach(out::readLost);
    waiting.forEach(each -> each.barriers.forEach(out::readLost));
    asking.clear();
    collecting.clear();
    waiting.clear();
    askAgainAt = NEVER;
  }
}
