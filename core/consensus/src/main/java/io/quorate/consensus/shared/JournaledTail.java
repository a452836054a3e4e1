package io.quorate.consensus.shared;

import io.quorate.consensus.Entry;
import io.quorate.consensus.Point;
import java.util.ArrayList;
import java.util.List;

/// Rebuilds the tail of the log from journal records.
public final class JournaledTail {
  private final ArrayList<Entry> entries = new ArrayList<>();

  /// The index of the first entry of the tail, or the index that the next entry will get if the
  /// tail is empty.
  private long first = 1;

  /// Replaces the entries from index `from` on with `replacing`. If `replacing` is empty, the log
  /// begins anew at `from`, and everything before is decided.
  public void replace(long from, List<Entry> replacing) {
    if (replacing.isEmpty() || from < first || from > last() + 1) {
      // The new entries do not adjoin the tail, so the tail starts anew. Everything between the two
      // was decided, and the replica holds it.
      entries.clear();
      first = from;
    } else {
      entries.subList((int) (from - first), entries.size()).clear();
    }
    entries.addAll(replacing);
  }

  /// Drops all entries after an index.
  public void truncate(long last) {
    if (last < first) {
      entries.clear();
      first = last + 1;
    } else if (last < last()) {
      entries.subList((int) (last - first) + 1, entries.size()).clear();
    }
  }

  /// The index of the last entry; `first - 1` if there are none.
  public long last() {
    return first + entries.size() - 1;
  }

  /// Returns the entries after the decided log position `decided`. If the tail holds a different
  /// entry at that position, or begins after a gap, it has diverged from the decided log, and the
  /// result is empty (R15, Z10).
  public List<Entry> behind(Point decided) {
    return last() < decided.index() || isAnother(decided)
        ? List.of()
        : entries.subList((int) (decided.index() - first) + 1, entries.size());
  }

  /// Whether the journaled tail extends to the decided log position `decided`, but has diverged
  /// from the decided log. The next journal record must then say that the tail is dropped, or the
  /// next restart would append new entries to it.
  public boolean isAnother(Point decided) {
    long offset = decided.index() - first;
    return last() >= decided.index()
        && (offset < -1 || (offset >= 0 && entries.get((int) offset).term() != decided.term()));
  }
}
