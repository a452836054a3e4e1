package io.quorate.node.requests;

import io.quorate.base.Bytes;
import io.quorate.node.messages.LeaseState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers requests about leases on a node that may be the lessor.
public interface LeaseHandler {
  /// Answers one request to renew a lease or to read its state.
  ///
  /// @param renew whether the lease's whole TTL begins again
  /// @param answer takes the answer, in the node's loop; null if this node is not the lessor
  void onRequest(boolean renew, long lease, Bytes authority, Consumer<@Nullable LeaseState> answer);

  /// Whether this node is the lessor, which tracks the expiry of leases, and a lease is about to
  /// run out. That is so if an expiry is in flight, or if a lease has used more than half of its
  /// TTL. Leases with a long TTL count only while the group has counted no ticks.
  default boolean hasLeaseRunningOut() {
    return false;
  }
}
