package io.quorate.replica.log;

import static io.quorate.base.InvariantException.require;

import io.quorate.consensus.Entry;
import java.util.List;

/// Maps the index of each entry in the journal to the frame with its latest record. Takes 8 bytes
/// per entry.
public final class EntryIndex {
  /// The frame number of an entry that is not in the journal. Real frames are numbered from 1.
  private static final long NONE = 0;

  private long[] frames = new long[16];
  private long first = 1;
  private long last;

  /// The lowest log index that may still be added to this map. Entries below it were trimmed, and
  /// are not added again.
  private long floor = 1;

  /// The lowest index that may be in the journal; `last() + 1` if there is none.
  public long first() {
    return first;
  }

  public long last() {
    return last;
  }

  public boolean holds(long index) {
    return index >= first && index <= last && frames[slot(index)] != NONE;
  }

  public long frameOf(long index) {
    require(holds(index), "entry %d is not among the kept %d to %d", index, first, last);
    return frames[slot(index)];
  }

  /// The oldest frame that holds any of the entries; `Long.MAX_VALUE` if there are none. It need
  /// not hold the first entry, because protocols may journal entries out of order.
  long oldestFrame() {
    long oldest = Long.MAX_VALUE;
    for (long index = first; index <= last; index++) {
      long frame = frames[slot(index)];
      oldest = frame == NONE ? oldest : Math.min(oldest, frame);
    }
    return oldest;
  }

  /// Records that a frame holds these entries.
  public void put(List<Entry> entries, long frame) {
    for (var entry : entries) {
      put(entry.index(), frame);
    }
  }

  private void put(long index, long frame) {
    if (index < floor) {
      return;
    }
    if (first > last) {
      first = index;
      last = index - 1;
    }
    // Entries may come in any order, and holes are filled later. For example, a checkpoint holds
    // undecided entries, and is written before the decided entries that waited for the same frame.
    while (last < index) {
      makeRoom(last + 1 - first + 1);
      frames[slot(++last)] = NONE;
    }
    while (first > index) {
      makeRoom(last - (first - 1) + 1);
      frames[slot(--first)] = NONE;
    }
    frames[slot(index)] = frame;
  }

  /// Forgets all entries below `index`, even if a later frame holds one again.
  void trimTo(long index) {
    floor = Math.max(floor, index);
    first = Math.max(first, index);
    last = Math.max(last, first - 1);
  }

  /// Forgets all entries above `index`.
  void truncateAfter(long index) {
    last = Math.max(first - 1, Math.min(last, index));
  }

  private int slot(long index) {
    return (int) (index & (frames.length - 1));
  }

  private void makeRoom(long entries) {
    while (entries > frames.length) {
      var larger = new long[frames.length * 2];
      for (long index = first; index <= last; index++) {
        larger[(int) (index & (larger.length - 1))] = frames[slot(index)];
      }
      frames = larger;
    }
  }
}
