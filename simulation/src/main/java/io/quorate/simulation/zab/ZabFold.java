package io.quorate.simulation.zab;

import io.quorate.consensus.Era;
import io.quorate.consensus.JournalRecord;
import io.quorate.consensus.Point;
import io.quorate.consensus.zab.ZabRecord;
import io.quorate.simulation.consensus.LogFold;

/// A Zab member's epochs and history, as its journal records give them.
final class ZabFold extends LogFold<ZabFold> {
  long accepted;
  long current;

  @Override
  public void begin(Era era) {
    accepted = era.firstTerm();
    current = era.firstTerm();
  }

  @Override
  public void apply(JournalRecord record) {
    switch ((ZabRecord) record) {
      case ZabRecord.Promised(long newAccepted, long newCurrent) -> {
        accepted = newAccepted;
        current = newCurrent;
      }
      case ZabRecord.History(long from, var entries) -> replace(from, entries);
      case ZabRecord.Truncated(long last) -> log.tailMap(last, false).clear();
    }
  }

  /// Raises the member's accepted and current epochs to at least the epoch of its last log entry
  /// when a protocol machine starts. An entry of an epoch in the log proves that the log contains
  /// the epoch's initial history.
  void begin() {
    long epoch = last().term();
    accepted = Math.max(accepted, epoch);
    current = Math.max(current, epoch);
  }

  Point last() {
    if (log.isEmpty() || log.lastKey() <= decidedPoint().index()) {
      return decidedPoint();
    }
    return new Point(log.lastKey(), log.lastEntry().getValue().term());
  }

  /// Whether the history contains exactly this entry.
  boolean holds(Point point) {
    var there = log.get(point.index());
    return point.index() <= decidedPoint().index()
        || (there != null && there.term() == point.term());
  }

  @Override
  public ZabFold copy() {
    var copy = new ZabFold();
    copy.accepted = accepted;
    copy.current = current;
    copy.log.putAll(log);
    copy.hold(decidedPoint());
    return copy;
  }
}
