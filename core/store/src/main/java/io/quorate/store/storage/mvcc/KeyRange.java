package io.quorate.store.storage.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A range of keys, ordered as unsigned bytes.
///
/// @param to exclusive end; null for none
/// @param isSingle whether the request named a single key, `from`
public record KeyRange(Bytes from, @Nullable Bytes to, boolean isSingle) {
  private static final Bytes ZERO = Bytes.of(new byte[1]);

  public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null, false);

  /// Encodes each range of a list like the fields `key` and `range_end` of a request.
  public static final Codec<List<KeyRange>> LIST_CODEC =
      Codec.<KeyRange>of(
              (range, out) -> {
                out.bytes(range.from);
                out.bytes(range.isSingle ? Bytes.EMPTY : range.to == null ? ZERO : range.to);
              },
              in -> of(in.bytes(), in.bytes()))
          .list(2);

  /// Interprets the fields `key` and `range_end` of a request: without an end the range is a single
  /// key, and an end of one zero byte means all keys from `key` on (etcd-27).
  public static KeyRange of(Bytes key, Bytes rangeEnd) {
    if (rangeEnd.isEmpty()) {
      var next = new byte[key.length() + 1];
      System.arraycopy(key.array(), key.offset(), next, 0, key.length());
      return new KeyRange(key, Bytes.of(next), true);
    }
    return new KeyRange(key, rangeEnd.equals(ZERO) ? null : rangeEnd, false);
  }

  public boolean contains(Bytes key) {
    return from.compareTo(key) <= 0 && (to == null || key.compareTo(to) < 0);
  }

  public boolean overlaps(KeyRange other) {
    return !isEmpty()
        && !other.isEmpty()
        && (to == null || other.from.compareTo(to) < 0)
        && (other.to == null || from.compareTo(other.to) < 0);
  }

  /// The keys that are in both ranges.
  public KeyRange intersect(KeyRange other) {
    var end = to == null || (other.to != null && other.to.compareTo(to) < 0) ? other.to : to;
    return new KeyRange(from.compareTo(other.from) < 0 ? other.from : from, end, false);
  }

  public boolean isEmpty() {
    return to != null && to.compareTo(from) <= 0;
  }

  /// Returns a view of those entries of the map `all` whose keys are in this range.
  public <V> NavigableMap<Bytes, V> select(NavigableMap<Bytes, V> all) {
    if (isEmpty()) {
      return new TreeMap<>();
    }
    return to == null ? all.tailMap(from, true) : all.subMap(from, true, to, false);
  }
}
