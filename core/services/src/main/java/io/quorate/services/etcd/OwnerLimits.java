package io.quorate.services.etcd;

import io.quorate.api.errors.Failure;
import io.quorate.services.rpc.RpcError;

/// The limits for the owner of a group, so that it cannot take the heap or the loop of a node.
final class OwnerLimits {
  /// Each lease stays on the heap of every node. Grants that are under way can exceed this.
  static final int MAX_LEASES = 100_000;

  static final RpcError TOO_MANY_LEASES =
      RpcError.of(
          Failure.TOO_MANY_LEASES,
          "quorate: the group has %s leases: revoke some, or let keys share a lease"
              .formatted(MAX_LEASES));

  private OwnerLimits() {}
}
