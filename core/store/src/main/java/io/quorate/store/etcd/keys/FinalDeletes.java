package io.quorate.store.etcd.keys;

import io.quorate.base.Bytes;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;

/// Finds the *final* deletes of a transaction: those whose ranges no later operation uses. Only a
/// final delete can become a pending delete, which is carried out in the background, because a
/// later operation would still find the keys of a pending delete.
final class FinalDeletes {
  /// The keys of the later operations as disjoint ranges, by their first key.
  private final TreeMap<Bytes, KeyRange> used = new TreeMap<>();

  private FinalDeletes() {}

  /// Finds out which deletes of a transaction are final.
  ///
  /// @param ops the operations in the order in which they run, with nested transactions flattened
  /// @return a bit for each delete among them, which is set if the delete is final
  static BitSet of(List<Request.Op> ops) {
    var areFinal = new BitSet();
    int deletes = (int) ops.stream().filter(Request.DeleteRange.class::isInstance).count();
    var later = new FinalDeletes();
    for (var op : ops.reversed()) {
      switch (op) {
        case Request.DeleteRange delete -> areFinal.set(--deletes, later.use(delete.keys()));
        case Request.Range range -> later.use(range.keys());
        case Request.Put put -> later.use(KeyRange.of(put.key(), Bytes.EMPTY));
        case Request.Txn _, Request.Nothing _ -> {}
      }
    }
    return areFinal;
  }

  /// Adds a range to the keys that later operations use.
  ///
  /// @return whether the range overlaps none of the ranges that were added before
  private boolean use(KeyRange range) {
    if (range.isEmpty()) {
      return true;
    }
    int before = used.size();
    var union = range;
    while (true) {
      var last = union.to() == null ? used.lastEntry() : used.lowerEntry(union.to());
      if (last == null || !last.getValue().overlaps(union)) {
        used.put(union.from(), union);
        return used.size() > before;
      }
      used.remove(last.getKey());
      union = union(union, last.getValue());
    }
  }

  /// The union of two ranges, which must overlap.
  private static KeyRange union(KeyRange one, KeyRange other) {
    var from = one.from().compareTo(other.from()) <= 0 ? one.from() : other.from();
    return new KeyRange(
        from, one.to() != null && other.contains(one.to()) ? other.to() : one.to(), false);
  }
}
