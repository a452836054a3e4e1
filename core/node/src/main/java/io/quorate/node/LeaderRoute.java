package io.quorate.node;

import io.quorate.consensus.Era;
import io.quorate.consensus.Payload;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.requests.Proposals;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Sends the batches of a group to its leader.
///
/// @param order appends a batch to the log if this node is the leader
/// @param era gives the present era
record LeaderRoute(ReplicaId self, GroupHost host, Consumer<Payload.Batch> order, Supplier<Era> era)
    implements Proposals.Route {
  @Override
  public void send(ReplicaId to, Payload.Batch batch) {
    if (to.equals(self)) {
      order.accept(batch);
    } else {
      host.send(to, new GroupMessage.Forward(batch));
    }
  }

  @Override
  public void check(ReplicaId to, Payload.Batch batch) {
    if (to.equals(self)) {
      send(to, batch);
    } else {
      host.send(to, new GroupMessage.AskOrdered(batch.id()));
    }
  }

  @Override
  public boolean isShared() {
    return host.isShared();
  }

  @Override
  public long roundTripNanos(ReplicaId to) {
    var distances = host.distances();
    return Math.max(distances.to(to.node()), distances.toQuorum(to.node(), era.get()))
        + era.get().options().applyDelayNanos();
  }
}
