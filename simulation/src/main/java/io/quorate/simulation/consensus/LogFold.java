package io.quorate.simulation.consensus;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Point;
import java.util.List;
import java.util.TreeMap;

/// The [Fold] of a protocol whose log has no gaps, which is Raft or Zab.
///
/// @param <F> the subclass
public abstract class LogFold<F extends LogFold<F>> extends Fold<F> {
  public final TreeMap<Long, Held> log = new TreeMap<>();

  /// Replaces the log from an index on.
  protected final void replace(long from, List<Entry> entries) {
    log.tailMap(from, true).clear();
    entries.forEach(entry -> log.put(entry.index(), Held.of(entry)));
  }

  @Override
  public void learn(List<Entry> entries) {
    catchUp(entries.getLast().point());
    for (var entry : entries) {
      log.put(entry.index(), Held.of(entry));
      hold(entry.point());
    }
  }

  /// Marks the log as decided up to `point`. Later entries remain only if the log contains exactly
  /// the entry at that point.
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

  public long lastIndex() {
    return Math.max(log.isEmpty() ? 0 : log.lastKey(), decidedPoint().index());
  }

  @Override
  public boolean holds(long index, Held entry) {
    return index <= decidedPoint().index() || entry.equals(log.get(index));
  }
}
