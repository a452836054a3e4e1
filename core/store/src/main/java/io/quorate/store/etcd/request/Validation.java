package io.quorate.store.etcd.request;

import io.quorate.api.errors.Failure;
import io.quorate.store.etcd.request.Request.SortOrder;
import io.quorate.store.etcd.request.Request.SortTarget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks of a request that do not depend on the store's state. They run before a request is
/// proposed or read, and again when a command is applied, because another node may have accepted
/// it.
public final class Validation {
  private Validation() {}

  /// The failure of an invalid request; null if it is valid. The order of the checks is etcd's.
  ///
  /// @param maxTxnOps maximum number of compares, and of operations per branch. A nested
  ///   transaction may use only the part of this limit that the outer one has not used (etcd-75)
  public static @Nullable Failure check(Request request, int maxTxnOps) {
    return switch (request) {
      case Request.Txn txn -> {
        var failure = checkOps(txn, maxTxnOps);
        yield failure != null ? failure : PutConflicts.check(txn);
      }
      default -> checkAlone(request, maxTxnOps);
    };
  }

  /// Runs only the checks that do not depend on a node's settings, so that all replicas get the
  /// same result.
  public static @Nullable Failure check(Request request) {
    return check(request, Integer.MAX_VALUE);
  }

  /// The failure of a command that is too large (etcd-12); null if it is not.
  public static @Nullable Failure checkSize(int commandBytes, int maxRequestBytes) {
    return commandBytes <= maxRequestBytes ? null : Failure.REQUEST_TOO_LARGE;
  }

  private static @Nullable Failure checkAlone(Request request, int maxTxnOps) {
    return switch (request) {
      case Request.Range range -> checkRange(range);
      case Request.Put put -> checkPut(put);
      case Request.DeleteRange delete -> delete.key().isEmpty() ? Failure.EMPTY_KEY : null;
      case Request.Txn txn -> checkOps(txn, maxTxnOps);
      case Request.Nothing _ -> Failure.KEY_NOT_FOUND;
      case Request.Compact _, Request.LeaseGrant _, Request.LeaseRevoke _, Request.ChangeAlarm _ ->
          null;
    };
  }

  private static @Nullable Failure checkRange(Request.Range range) {
    if (range.key().isEmpty()) {
      return Failure.EMPTY_KEY;
    }
    return range.order() == SortOrder.UNKNOWN || range.target() == SortTarget.UNKNOWN
        ? Failure.INVALID_SORT_OPTION
        : null;
  }

  private static @Nullable Failure checkPut(Request.Put put) {
    if (put.key().isEmpty()) {
      return Failure.EMPTY_KEY;
    } else if (put.ignoreValue() && !put.value().isEmpty()) {
      return Failure.VALUE_PROVIDED;
    } else if (put.ignoreLease() && put.lease() != 0) {
      return Failure.LEASE_PROVIDED;
    }
    return null;
  }

  private static @Nullable Failure checkOps(Request.Txn txn, int maxTxnOps) {
    int most =
        Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (most > maxTxnOps) {
      return Failure.TOO_MANY_OPS;
    }
    for (var compare : txn.compares()) {
      if (compare.key().isEmpty()) {
        return Failure.EMPTY_KEY;
      }
    }
    var failure = checkBranch(txn.success(), maxTxnOps - most);
    return failure != null ? failure : checkBranch(txn.failure(), maxTxnOps - most);
  }

  private static @Nullable Failure checkBranch(List<Request.Op> ops, int maxTxnOps) {
    for (var op : ops) {
      var failure = checkAlone(op, maxTxnOps);
      if (failure != null) {
        return failure;
      }
    }
    return null;
  }
}
