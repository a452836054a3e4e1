package io.quorate.store.etcd.query;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.KeyRange;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.StoreView;
import org.jspecify.annotations.Nullable;

/// A part of the response to a range that is read in several parts (etcd-47). Parts are in key
/// order and all at the same revision, no key occurs twice, and only the current part is in memory.
///
/// @param body a `RangeResponse` without its header: keys, and in the last part also the total
///   count and whether there are more
/// @param place the start of the next part; null after the last one
/// @param revision the store's revision when the first part was read
public record RangePart(Bytes body, @Nullable Place place, long revision) implements PartOutcome {
  /// The position at which the read of a range continues with its next part.
  ///
  /// @param from the first key of the next part
  /// @param sent number of keys in the previous parts
  /// @param at the revision at which all parts are read
  /// @param revision the store's revision when the first part was read
  public record Place(Bytes from, long sent, long at, long revision) {}

  /// The maximum size of one part of a range response. A part always has at least one key.
  ///
  /// @param keys maximum number of keys
  /// @param bytes maximum size in bytes; only exceeded by a single large key
  public record Size(int keys, long bytes) {}

  /// Reads the part of a range that begins at `place`, or the first part if `place` is null.
  ///
  /// @param range a request in key order and without filters
  public static PartOutcome read(
      Request.Range range, @Nullable Place place, Size size, StoreView state) {
    long newest = state.revisions().newest();
    long asked = range.revision() > 0 ? range.revision() : newest;
    var start = place == null ? new Place(range.key(), 0, asked, newest) : place;
    var failure = RangeQuery.check(start.at, state.revisions());
    return failure == null ? read(range, start, size, state.keys()) : new Failed(failure);
  }

  private static RangePart read(Request.Range range, Place start, Size size, Keys keys) {
    long left = range.limit() > 0 ? range.limit() - start.sent : Long.MAX_VALUE;
    var records = ResponseRecords.of(range, keys, new ResponseBudget(Long.MAX_VALUE));
    var whole = range.keys();
    try (var walk = keys.walk(new KeyRange(start.from, whole.to(), whole.isSingle()), start.at)) {
      while (walk.next()) {
        long room = size.bytes - records.size();
        boolean isFull =
            records.count() == size.keys || (records.count() > 0 && room < walk.version().size());
        if (records.count() == left) {
          var rest = new KeyRange(walk.key(), whole.to(), whole.isSingle());
          return last(records, start, keys.count(rest, start.at));
        } else if (isFull) {
          return part(records, start, walk.key());
        }
        records.add(walk.found());
      }
    }
    return last(records, start, 0);
  }

  private static RangePart part(ResponseRecords records, Place start, Bytes next) {
    var place = new Place(next, start.sent + records.count(), start.at, start.revision);
    return new RangePart(Responses.range(records, false, 0), place, start.revision);
  }

  /// Returns the last part of a range response, which also carries the total count.
  ///
  /// @param rest number of keys beyond the limit of the range
  private static RangePart last(ResponseRecords records, Place start, long rest) {
    long count = start.sent + records.count() + rest;
    return new RangePart(Responses.range(records, rest > 0, count), null, start.revision);
  }
}
