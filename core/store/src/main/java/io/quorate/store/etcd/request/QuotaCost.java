package io.quorate.store.etcd.request;

import java.util.List;

/// How much of the storage quota requests count for, by etcd's rule (etcd-23).
public final class QuotaCost {
  private static final long PUT = 256;

  /// The cost of a lease grant. A lease also adds this much to the size of its group.
  public static final long LEASE_GRANT = 64;

  private QuotaCost() {}

  /// The cost of a request in bytes, for the more expensive branch of a transaction. It is 0 if and
  /// only if the request cannot put anything.
  public static long cost(Request request) {
    return switch (request) {
      case Request.Put put -> PUT + put.key().length() + put.value().length();
      case Request.Txn txn -> Math.max(cost(txn.success()), cost(txn.failure()));
      case Request.LeaseGrant _ -> LEASE_GRANT;
      default -> 0;
    };
  }

  /// The most that a request may store. A put with `ignore_value` stores the present value again,
  /// unless it is an [Addition].
  ///
  /// @param maxValueBytes the size that a stored value may have
  public static long mostStored(Request request, long maxValueBytes) {
    return cost(request) + keptValues(request) * maxValueBytes;
  }

  /// The length of the longest key that a request may put; 0 if there is none.
  public static int longestKey(Request request) {
    return switch (request) {
      case Request.Put put -> put.key().length();
      case Request.Txn txn -> Math.max(longestKey(txn.success()), longestKey(txn.failure()));
      default -> 0;
    };
  }

  private static int longestKey(List<Request.Op> ops) {
    return ops.stream().mapToInt(QuotaCost::longestKey).max().orElse(0);
  }

  private static long keptValues(Request request) {
    return switch (request) {
      case Request.Put put -> put.ignoreValue() && put.value().isEmpty() ? 1 : 0;
      case Request.Txn txn -> Math.max(keptValues(txn.success()), keptValues(txn.failure()));
      default -> 0;
    };
  }

  private static long keptValues(List<Request.Op> ops) {
    return ops.stream().mapToLong(QuotaCost::keptValues).sum();
  }

  private static long cost(List<Request.Op> ops) {
    return ops.stream().mapToLong(QuotaCost::cost).sum();
  }
}
