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

  /// Whether this node is the lessor, which tracks the expiry of leases, and a lease with a short
  /// TTL has used more than half of that TTL.
  default boolean hasLeaseRunningOut() {
    return false;
  }
}
