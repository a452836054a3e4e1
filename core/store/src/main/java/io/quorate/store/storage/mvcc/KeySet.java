package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// The union of key ranges. A query for a range takes logarithmic time.
public final class KeySet {
  private static final Bytes FIRST_KEY = Bytes.of(new byte[1]);

  /// Disjoint ranges, by their first key.
  private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

  /// Creates the union of the given ranges, which may overlap and may be empty.
  public KeySet(List<KeyRange> all) {
    all.stream()
        .filter(range -> !range.isEmpty())
        .sorted(Comparator.comparing(KeyRange::from))
        .forEach(this::append);
  }

  /// Creates the union of the given ranges, and merges adjacent ranges into one.
  public static KeySet joined(List<KeyRange> all) {
    var joined = new ArrayList<KeyRange>();
    for (var next : new KeySet(all).ranges.values()) {
      if (!joined.isEmpty() && Objects.equals(next.from(), joined.getLast().to())) {
        joined.add(new KeyRange(joined.removeLast().from(), next.to(), false));
      } else {
        joined.add(next);
      }
    }
    return new KeySet(joined);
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

  /// Returns the set as disjoint ranges, in key order.
  public List<KeyRange> ranges() {
    return List.copyOf(ranges.values());
  }

  /// Returns the ranges of all keys that are not in this set, in key order.
  public List<KeyRange> gaps() {
    var gaps = new ArrayList<KeyRange>();
    var from = FIRST_KEY;
    for (var range : ranges.values()) {
      if (from.compareTo(range.from()) < 0) {
        gaps.add(new KeyRange(from, range.from(), false));
      }
      if (range.to() == null) {
        return gaps;
      }
      from = range.to();
    }
    gaps.add(new KeyRange(from, null, false));
    return gaps;
  }

  public boolean contains(Bytes key) {
    var last = ranges.floorEntry(key);
    return last != null && last.getValue().contains(key);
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

  /// Whether a single one of this set's disjoint ranges contains all keys of `range`.
  public boolean covers(KeyRange range) {
    var last = ranges.floorEntry(range.from());
    return range.isEmpty() || (last != null && !endsBefore(last.getValue(), range));
  }
}
