package io.quorate.simulation.raft;

import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.simulation.consensus.LogFold;
import org.jspecify.annotations.Nullable;

/// A member's term, vote and log according to its records.
final class RaftFold extends LogFold<RaftFold> {
  long term;
  @Nullable ReplicaId vote;

  @Override
  public void begin(Era era) {
    term = era.firstTerm();
    vote = era.firstLeader();
  }

  @Override
  public void apply(JournalRecord record) {
    switch ((RaftRecord) record) {
      case RaftRecord.Hard(long newTerm, @Nullable ReplicaId newVote) -> {
        term = newTerm;
        vote = newVote;
      }
      case RaftRecord.Log(long from, var entries) -> replace(from, entries);
    }
  }

  /// Raises the term to that of the last decided entry when a machine starts. That entry proves
  /// that its term has begun, even if no record has that term.
  void adoptTermOf(Point decided) {
    if (decided.term() > term) {
      term = decided.term();
      vote = null;
    }
  }

  Point last() {
    if (log.isEmpty() || log.lastKey() < decidedPoint().index()) {
      return decidedPoint();
    }
    return new Point(log.lastKey(), log.lastEntry().getValue().term());
  }

  @Override
  public RaftFold copy() {
    var copy = new RaftFold();
    copy.term = term;
    copy.vote = vote;
    copy.log.putAll(log);
    copy.hold(decidedPoint());
    return copy;
  }
}
