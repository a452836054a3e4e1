package io.quorate.services.queue;

import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.store.etcd.request.Outcome;

/// Proposes commands through the replicas on other nodes, for a group that this node's replica no
/// longer serves.
public interface OtherReplicas {
  /// Proposes an encoded command at a voter of the group.
  ///
  /// @return false if the group is deleted. Then the callback is not called
  boolean propose(int group, Bytes command, Callback<Outcome> call);
}
