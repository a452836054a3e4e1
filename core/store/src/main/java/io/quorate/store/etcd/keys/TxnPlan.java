package io.quorate.store.etcd.keys;

import io.quorate.api.errors.Failure;
import io.quorate.store.etcd.query.RangeQuery;
import io.quorate.store.etcd.request.Compare;
import io.quorate.store.etcd.request.Request;
import io.quorate.store.etcd.request.Request.Op;
import io.quorate.store.storage.mvcc.KeyValues;
import io.quorate.store.storage.mvcc.Keys;
import io.quorate.store.storage.mvcc.Meta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The branches that a transaction takes. All compares, also nested ones, look at the state before
/// the outermost transaction (etcd-77), so the branches are known at its start.
///
/// @param succeeded whether the compares hold
/// @param ops the operations of the chosen branch
/// @param inner the plans of the nested transactions in `ops`, in order
record TxnPlan(boolean succeeded, List<Op> ops, List<TxnPlan> inner) {

  static TxnPlan choose(Request.Txn txn, Keys keys) {
    boolean succeeded = succeeds(txn, keys);
    var ops = succeeded ? txn.success() : txn.failure();
    var inner = new ArrayList<TxnPlan>();
    for (var op : ops) {
      if (op instanceof Request.Txn within) {
        inner.add(choose(within, keys));
      }
    }
    return new TxnPlan(succeeded, ops, inner);
  }

  /// Whether all compares of a transaction hold.
  static boolean succeeds(Request.Txn txn, Keys keys) {
    for (var compare : txn.compares()) {
      if (!holds(compare, keys)) {
        return false;
      }
    }
    return true;
  }

  /// Whether one compare of a transaction holds.
  ///
  /// For a missing key all numbers are 0, and a condition on its value is false. A condition on a
  /// range must hold for each of its keys; an empty range counts as a missing key (etcd-71, 72).
  private static boolean holds(Compare compare, Keys keys) {
    boolean found = false;
    try (var walk = keys.walk(compare.keys(), Keys.NEWEST)) {
      while (walk.next()) {
        found = true;
        if (!compare.accepts(order(compare, keys, walk))) {
          return false;
        }
      }
    }
    return found
        || (compare.target() != Compare.Target.VALUE
            && compare.accepts(Long.compare(0, compare.number())));
  }

  /// Compares a key's stored property with the operand of a compare. The result is negative if the
  /// stored property is less.
  private static int order(Compare compare, Keys keys, Keys.Walk at) {
    var version = at.version();
    return switch (compare.target()) {
      case VERSION -> Long.compare(version.version(), compare.number());
      case CREATE -> Long.compare(version.create(), compare.number());
      case MOD -> Long.compare(version.mod(), compare.number());
      case LEASE -> Long.compare(version.lease(), compare.number());
      case VALUE -> KeyValues.value(keys.keyValue(at.key(), version)).compareTo(compare.value());
      case UNKNOWN -> 0;
    };
  }

  /// Returns the operations that will run, in order. Each nested transaction is replaced by the
  /// operations of its chosen branch.
  List<Op> flattened() {
    var all = new ArrayList<Op>();
    var within = inner.iterator();
    for (var op : ops) {
      if (op instanceof Request.Txn) {
        all.addAll(within.next().flattened());
      } else {
        all.add(op);
      }
    }
    return all;
  }

  /// The first failure that would abort the transaction; null if there is none (etcd-82, 83). Only
  /// the chosen branches are checked.
  @Nullable Failure check(Write write, Meta.Revisions now) {
    var within = inner.iterator();
    for (var op : ops) {
      var failure =
          switch (op) {
            case Request.Txn _ -> within.next().check(write, now);
            case Request.Put put -> write.check(put);
            case Request.Range range when range.revision() != 0 ->
                RangeQuery.check(range.revision(), now);
            default -> null;
          };
      if (failure != null) {
        return failure;
      }
    }
    return null;
  }
}
