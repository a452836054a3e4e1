package io.quorate.simulation.raft;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import io.quorate.consensus.raft.RaftRecord;
import io.quorate.simulation.consensus.Fold;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A member's term, vote and log according to its records.
final class RaftFold extends Fold<RaftFold> {
  long term;
  @Nullable ReplicaId vote;
  final TreeMap<Long, Held> log = new TreeMap<>();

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
      case RaftRecord.Log(long from, var entries) -> {
        log.tailMap(from, true).clear();
        for (var entry : entries) {
          log.put(entry.index(), Held.of(entry));
        }
      }
    }
  }

  @Override
  public void learn(List<Entry> entries) {
    catchUp(entries.getLast().point());
    for (var entry : entries) {
      log.put(entry.index(), Held.of(entry));
      hold(entry.point());
    }
  }

  /// Entries after the point remain only if the log contains exactly this entry.
  @Override
  public void catchUp(Point point) {
    if (point.index() <= decidedPoint().index()) {
      return;
    }
    var there = log.get(point.index());
    if (there == null || there.term() != point.term()) {
      log.tailMap(point.index(), false).clear();
    }
    hold(point);
  }

  /// A machine starts. A decided entry proves its term, also if no record has that term.
  void adoptTermOf(Point decided) {
    if (decided.term() > term) {
      term = decided.term();
      vote = null;
    }
  }

  long lastIndex() {
    return Math.max(log.isEmpty() ? 0 : log.lastKey(), decidedPoint().index());
  }

  Point last() {
    if (log.isEmpty() || log.lastKey() < decidedPoint().index()) {
      return decidedPoint();
    }
    return new Point(log.lastKey(), log.lastEntry().getValue().term());
  }

  @Override
  public boolean holds(long index, Held entry) {
    return index <= decidedPoint().index() || entry.equals(log.get(index));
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
