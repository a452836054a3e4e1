package io.quorate.replica.era;

import io.quorate.base.InvariantException;
import io.quorate.consensus.Era;
import java.util.List;
import java.util.TreeMap;

/// The eras whose entries a replica may still have to read from the journal, or to apply.
public final class Eras {
  private final TreeMap<Long, Era> byNumber = new TreeMap<>();

  public void add(Era era) {
    byNumber.put(era.number(), era);
  }

  /// The era to which the entry after an index belongs.
  public Era after(long index) {
    for (var era : byNumber.descendingMap().values()) {
      if (era.base() <= index) {
        return era;
      }
    }
    throw new InvariantException("entry %s precedes the eras %s".formatted(index + 1, all()));
  }

  /// Returns all known eras, oldest first. The list is immutable, so a worker thread may use it.
  public List<Era> all() {
    return List.copyOf(byNumber.values());
  }

  /// Forgets the eras that ended before an index.
  public void trimTo(long index) {
    while (byNumber.size() > 1
        && byNumber.higherEntry(byNumber.firstKey()).getValue().base() < index) {
      byNumber.pollFirstEntry();
    }
  }
}
