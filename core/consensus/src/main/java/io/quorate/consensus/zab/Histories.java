package io.quorate.consensus.zab;

import io.quorate.consensus.Point;
import io.quorate.consensus.shared.TermLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares histories.
///
/// An epoch has one leader, which appends entries to one initial history. So two histories with the
/// same point are equal up to that point. The entries of an epoch are contiguous, and begin at the
/// same index in every history that has any of them.
final class Histories {
  private Histories() {}

  /// Returns a summary of a history as log positions: that of its last decided entry, and then that
  /// of the last undecided entry of each epoch.
  static List<Point> ends(TermLog history) {
    var ends = new ArrayList<Point>();
    ends.add(history.decidedPoint());
    for (long index = history.decided() + 1; index <= history.lastIndex(); index++) {
      boolean last = index == history.lastIndex();
      if (last || history.termAt(index + 1) != history.termAt(index)) {
        ends.add(new Point(index, history.termAt(index)));
      }
    }
    return List.copyOf(ends);
  }

  /// Returns the last common point of this history and another one: TRUNC goes back to it, and DIFF
  /// begins after it. The last zxid alone is not enough (ZK-2832), because only one of the
  /// histories may contain some of the epochs in between.
  ///
  /// @param ends the summary of the other history, as [#ends] returns it
  /// @return null if the common point is no longer in memory
  static @Nullable Point common(TermLog history, List<Point> ends) {
    for (var end : ends.reversed()) {
      if (end.index() >= history.base().index()) {
        long index = history.lastUpToTerm(end.index(), end.term());
        if (history.termAt(index) == end.term()) {
          return new Point(index, end.term());
        }
      }
    }
    return null;
  }

  /// Whether the first history is more recent: its member has followed a leader of a later epoch,
  /// or of the same epoch for longer (Medeiros, section 4.2).
  static boolean isNewer(long current, Point last, long thanCurrent, Point thanLast) {
    if (current != thanCurrent) {
      return current > thanCurrent;
    }
    return last.term() != thanLast.term()
        ? last.term() > thanLast.term()
        : last.index() > thanLast.index();
  }
}
