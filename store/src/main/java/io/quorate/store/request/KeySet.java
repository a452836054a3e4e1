package io.quorate.store.request;

import io.quorate.base.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// The union of key ranges. A query for a range takes logarithmic time.
public final class KeySet {
  /// Disjoint ranges, by their first key.
  private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

  /// @param all may overlap, and may be empty
  public KeySet(List<KeyRange> all) {
    all.stream()
        .filter(range -> !range.isEmpty())
        .sorted(Comparator.comparing(KeyRange::from))
        .forEach(this::append);
  }

  private void append(KeyRange next) {
    var last = ranges.lastEntry();
    if (last == null || !last.getValue().contains(next.from())) {
      ranges.put(next.from(), next);
    } else if (endsBefore(last.getValue(), next)) {
      ranges.put(last.getKey(), new KeyRange(last.getKey(), next.to(), false));
    }
  }

  private static boolean endsBefore(KeyRange one, KeyRange other) {
    return one.to() != null && (other.to() == null || one.to().compareTo(other.to()) < 0);
  }

  /// Disjoint ranges, in key order.
  public List<KeyRange> ranges() {
    return List.copyOf(ranges.values());
  }

  public boolean overlaps(KeyRange range) {
    var last = range.to() == null ? ranges.lastEntry() : ranges.lowerEntry(range.to());
    return last != null && last.getValue().overlaps(range);
  }

  public boolean overlaps(KeySet other) {
    return ranges.size() > other.ranges.size()
        ? other.overlaps(this)
        : ranges.values().stream().anyMatch(other::overlaps);
  }

  /// Whether one of its disjoint ranges contains all keys of a range.
  public boolean covers(KeyRange range) {
    var last = ranges.floorEntry(range.from());
    return range.isEmpty() || (last != null && !endsBefore(last.getValue(), range));
  }
}
