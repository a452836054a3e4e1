package io.quorate.consensus.shared;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.InvariantException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Payload;
import io.quorate.consensus.Point;
import java.util.ArrayList;
import java.util.List;

/// The part of the log that is held in memory: the undecided entries, and a bounded window of
/// decided ones. The replica holds all decided entries.
public final class TermLog {
  private long windowBytes;

  /// The entry before the first one in memory.
  private Point base;

  private Entry[] ring = new Entry[64];
  private int head;
  private int size;

  private long decided;
  private long heldDecidedBytes;
  private long undecidedBytes;
  private long stopSign = Long.MAX_VALUE;

  public TermLog(Point decided, long windowBytes) {
    this.base = decided;
    this.decided = decided.index();
    this.windowBytes = windowBytes;
  }

  public Point base() {
    return base;
  }

  public long lastIndex() {
    return base.index() + size;
  }

  public Point last() {
    return size == 0 ? base : entry(lastIndex()).point();
  }

  public long decided() {
    return decided;
  }

  public Point decidedPoint() {
    return new Point(decided, termAt(decided));
  }

  /// The index of the stop-sign, decided or not; `Long.MAX_VALUE` if there is none.
  public long stopSign() {
    return stopSign;
  }

  /// The size of the undecided entries.
  public long undecidedBytes() {
    return undecidedBytes;
  }

  public boolean holds(long index) {
    return index > base.index() && index <= lastIndex();
  }

  public Entry entry(long index) {
    if (!holds(index)) {
      throw new InvariantException(
          "entry %s is not in memory, which holds %s to %s"
              .formatted(index, base.index() + 1, lastIndex()));
    }
    return ring[slot(index)];
  }

  private int slot(long index) {
    return (head + (int) (index - base.index() - 1)) & (ring.length - 1);
  }

  /// Whether the log holds this entry, or begins right after it.
  public boolean matches(Point point) {
    return point.equals(base)
        || (holds(point.index()) && entry(point.index()).term() == point.term());
  }

  public long termAt(long index) {
    return index == base.index() ? base.term() : entry(index).term();
  }

  /// Returns the last index up to `limit` whose entry has a term of at most `term`. If no entry in
  /// memory qualifies, returns the index just before the first one in memory.
  public long lastUpToTerm(long limit, long term) {
    long index = Math.min(limit, lastIndex());
    while (index > base.index() && entry(index).term() > term) {
      index--;
    }
    return Math.max(index, base.index());
  }

  /// Returns entries from an index on: at least one, and as many as fit into `bytes`.
  public List<Entry> slice(long from, long bytes) {
    var slice = new ArrayList<Entry>();
    long room = bytes;
    for (long index = from; index <= lastIndex(); index++) {
      var entry = entry(index);
      room -= entry.size();
      if (room < 0 && !slice.isEmpty()) {
        break;
      }
      slice.add(entry);
    }
    return slice;
  }

  public List<Entry> range(long from, long to) {
    var range = new ArrayList<Entry>((int) (to - from + 1));
    for (long index = from; index <= to; index++) {
      range.add(entry(index));
    }
    return range;
  }

  public void append(Entry entry) {
    require(
        entry.index() == lastIndex() + 1,
        "entry %s does not follow %s in the log",
        entry.point(),
        last());
    if (size == ring.length) {
      var larger = new Entry[ring.length * 2];
      for (int i = 0; i < size; i++) {
        larger[i] = ring[(head + i) & (ring.length - 1)];
      }
      ring = larger;
      head = 0;
    }
    size++;
    ring[slot(entry.index())] = entry;
    undecidedBytes += entry.size();
    if (entry.payload() instanceof Payload.StopSign && entry.index() < stopSign) {
      stopSign = entry.index();
    }
  }

  /// Drops all entries from an index on. None of them may be decided (R9, Z10).
  @SuppressWarnings("NullAway") // the ring may hold null, because a freed slot is never read
  public void truncateFrom(long from) {
    require(from > decided, "truncated from %d, but decided up to %d", from, decided);
    while (lastIndex() >= from) {
      int slot = slot(lastIndex());
      undecidedBytes -= ring[slot].size();
      ring[slot] = null;
      size--;
    }
    if (from <= stopSign) {
      stopSign = Long.MAX_VALUE;
    }
  }

  /// Raises the decided index, at most to the stop-sign, and returns the newly decided entries.
  public List<Entry> decideUpTo(long index) {
    require(index <= lastIndex(), "decided up to %d, but the last entry is %d", index, lastIndex());
    require(index >= decided, "decided index fell to %d from %d", index, decided);
    long end = Math.min(index, stopSign);
    var newly = range(decided + 1, end);
    for (var entry : newly) {
      undecidedBytes -= entry.size();
      heldDecidedBytes += entry.size();
    }
    decided = end;
    shrinkWindow();
    return newly;
  }

  /// Empties the log, so that it continues after a decided point that the replica holds.
  public void resetTo(Point point) {
    require(point.index() >= decided, "log reset to %s, but decided up to %d", point, decided);
    ring = new Entry[64];
    head = 0;
    size = 0;
    base = point;
    decided = point.index();
    heldDecidedBytes = 0;
    undecidedBytes = 0;
    stopSign = Long.MAX_VALUE;
  }

  public void limitWindow(long bytes) {
    windowBytes = bytes;
    shrinkWindow();
  }

  @SuppressWarnings("NullAway") // the ring may hold null, because a freed slot is never read
  private void shrinkWindow() {
    while (heldDecidedBytes > windowBytes && base.index() < decided) {
      var first = ring[head];
      ring[head] = null;
      head = (head + 1) & (ring.length - 1);
      size--;
      heldDecidedBytes -= first.size();
      base = first.point();
    }
  }
}
