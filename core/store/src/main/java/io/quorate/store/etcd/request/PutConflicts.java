package io.quorate.store.etcd.request;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds keys that a transaction would put twice, or both put and delete (etcd-78).
///
/// Clients may depend on etcd's two exceptions, so they apply here as well (etcd-79). First, of two
/// transactions nested in the same branch, the earlier one may put what the later one deletes.
/// Second, a delete never conflicts if its range is open-ended or ends before its start.
///
/// When two collections of puts and deletes are merged, the smaller one is always added to the
/// larger one. So the work does not grow with the depth of nesting.
final class PutConflicts {
  /// The deleted ranges, as a map from start to end. They are merged, so that no two ranges touch.
  private final TreeMap<Bytes, Bytes> deleted = new TreeMap<>();

  private final TreeSet<Bytes> put = new TreeSet<>();

  private PutConflicts() {}

  static @Nullable Failure check(Request.Txn txn) {
    return collect(txn.success()) == null || collect(txn.failure()) == null
        ? Failure.DUPLICATE_KEY
        : null;
  }

  /// Collects the puts and deletes of a branch with all nested transactions; null if they conflict.
  private static @Nullable PutConflicts collect(List<Request.Op> branch) {
    var found = new PutConflicts();
    for (var op : branch) {
      if (op instanceof Request.DeleteRange delete) {
        found.delete(delete.keys());
      }
    }
    for (var op : branch) {
      if (op instanceof Request.Txn txn) {
        var nested = collect(txn);
        if (nested == null || found.forbidsPutsOf(nested)) {
          return null;
        }
        found = union(found, nested);
      }
    }
    for (var op : branch) {
      if (op instanceof Request.Put put && !found.put(put.key())) {
        return null;
      }
    }
    return found;
  }

  /// Collects the puts and deletes of both branches of a transaction; null if a branch has a
  /// conflict. Only one of the two branches will run, so they never conflict with each other.
  private static @Nullable PutConflicts collect(Request.Txn txn) {
    var success = collect(txn.success());
    var failure = collect(txn.failure());
    return success == null || failure == null ? null : union(success, failure);
  }

  private int size() {
    return put.size() + deleted.size();
  }

  /// Merges two collections into the larger one, which is modified and returned.
  private static PutConflicts union(PutConflicts one, PutConflicts other) {
    if (one.size() < other.size()) {
      return union(other, one);
    }
    one.put.addAll(other.put);
    other.deleted.forEach(one::delete);
    return one;
  }

  private boolean forbidsPutsOf(PutConflicts later) {
    if (later.put.size() <= size()) {
      return later.put.stream().anyMatch(key -> put.contains(key) || isDeleted(key));
    }
    return put.stream().anyMatch(later.put::contains)
        || deleted.entrySet().stream()
            .anyMatch(range -> !later.put.subSet(range.getKey(), range.getValue()).isEmpty());
  }

  private boolean isDeleted(Bytes key) {
    var range = deleted.floorEntry(key);
    return range != null && range.getValue().compareTo(key) > 0;
  }

  private boolean put(Bytes key) {
    return !isDeleted(key) && put.add(key);
  }

  private void delete(KeyRange range) {
    if (range.to() != null && !range.isEmpty()) {
      delete(range.from(), range.to());
    }
  }

  private void delete(Bytes from, Bytes to) {
    var start = from;
    var end = to;
    var before = deleted.floorEntry(from);
    if (before != null && before.getValue().compareTo(from) >= 0) {
      start = before.getKey();
      end = later(end, before.getValue());
    }
    for (var next = deleted.ceilingEntry(start);
        next != null && next.getKey().compareTo(end) <= 0;
        next = deleted.ceilingEntry(start)) {
      end = later(end, next.getValue());
      deleted.remove(next.getKey());
    }
    deleted.put(start, end);
  }

  private static Bytes later(Bytes one, Bytes other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
