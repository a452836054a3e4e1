package io.quorate.consensus.paxos;

import io.quorate.consensus.Effects;
import io.quorate.consensus.ReadId;
import io.quorate.consensus.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Answers read barriers without the leader, if the era allows it.
///
/// The member asks a quorum for phase 1 for the highest slot that each acceptor has accepted. Every
/// quorum that has chosen a value overlaps it. So the answer is ready once the highest reported
/// slot is decided here. All waiting barriers share one question, and new ones wait for the next.
///
/// A slot that was accepted but not chosen stays open until it is proposed again. The member asks
/// the leader to do that. Without a leader, the next election does it. A barrier is dropped after
/// two election timeouts.
final class QuorumReads {
  private static final long NEVER = Long.MAX_VALUE;

  private record Waiting(long slot, long since, List<ReadId> barriers) {}

  private final MultiPaxos paxos;
  private final Set<ReplicaId> answered = new TreeSet<>();
  private List<ReadId> collecting = new ArrayList<>();
  private List<ReadId> underWay = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private long questions;
  private long began;
  private long highest;
  private long askAgainAt = NEVER;

  QuorumReads(MultiPaxos paxos) {
    this.paxos = paxos;
  }

  void onReadBarrier(ReadId id) {
    collecting.add(id);
  }

  private ReadId question() {
    return new ReadId(paxos.self.incarnation(), questions);
  }

  /// Asks a question for all waiting barriers, unless one is in progress.
  void flush(long now, Effects out) {
    if (!underWay.isEmpty() || collecting.isEmpty()) {
      return;
    }
    var swap = underWay;
    underWay = collecting;
    collecting = swap;
    questions++;
    began = now;
    askAgainAt = now + paxos.self.timing().heartbeatNanos();
    answered.clear();
    answered.add(paxos.self.id());
    highest = paxos.log.last();
    askRest(out);
    answerIfKnown(out);
  }

  private void askRest(Effects out) {
    for (var voter : paxos.era.voters()) {
      if (!answered.contains(voter)) {
        out.send(voter, new PaxosMessage.AskAccepted(question()));
      }
    }
  }

  void onAskAccepted(ReplicaId from, ReadId question, Effects out) {
    out.send(from, new PaxosMessage.HighestAccepted(question, paxos.log.last()));
  }

  void onHighestAccepted(ReplicaId from, PaxosMessage.HighestAccepted answer, Effects out) {
    if (!underWay.isEmpty() && answer.read().equals(question())) {
      answered.add(from);
      highest = Math.max(highest, answer.slot());
      answerIfKnown(out);
    }
  }

  private void answerIfKnown(Effects out) {
    if (!underWay.isEmpty() && paxos.quorum.elects(answered::contains)) {
      waiting.add(new Waiting(highest, began, List.copyOf(underWay)));
      underWay.clear();
      onDecided(out);
    }
  }

  /// More slots are decided. Barriers that reach a stop-sign must be asked again in the next era.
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

  /// Repeats a question that may be lost, and asks the leader to fill open slots.
  void tick(long now, Effects out) {
    if (now < askAgainAt) {
      return;
    }
    long oldest = now - 2 * paxos.self.timing().electionNanos();
    if (!underWay.isEmpty() && began <= oldest) {
      underWay.forEach(out::readLost);
      underWay.clear();
    }
    for (var each : waiting) {
      if (each.since <= oldest) {
        each.barriers.forEach(out::readLost);
      }
    }
    waiting.removeIf(each -> each.since <= oldest);
    if (!underWay.isEmpty()) {
      askRest(out);
    }
    fillOpen(out);
    boolean idle = underWay.isEmpty() && waiting.isEmpty();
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
    underWay.forEach(out::readLost);
    collecting.forEach(out::readLost);
    waiting.forEach(each -> each.barriers.forEach(out::readLost));
    underWay.clear();
    collecting.clear();
    waiting.clear();
    askAgainAt = NEVER;
  }
}
