package io.quorate.services.routing;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.Callback;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Replicas;
import io.quorate.services.groups.GroupKeeper;
import io.quorate.services.groups.Whereabouts;
import io.quorate.store.directory.GroupEntry;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds the replicas of groups in this node's directory.
public final class KnownReplicas implements Replicas {
  private final Node<?> node;
  private final GroupKeeper groups;

  public KnownReplicas(Node<?> node, GroupKeeper groups) {
    this.node = node;
    this.groups = groups;
  }

  @Override
  public List<Long> votersOf(int number) {
    var store = groups.ofDefault().store();
    var planned = store.plan().groups().get(number);
    var eras =
        planned != null
            ? Stream.of(planned.confirmed())
            : store.groups().withReplicas().stream()
                .filter(entry -> entry.number() == number)
                .map(GroupEntry::firstEra);
    return eras.flatMap(era -> era.voters().stream()).map(ReplicaId::node).toList();
  }

  @Override
  public void checkOwn(int number, Consumer<Boolean> then) {
    if (node.outOfService() != null) {
      then.accept(false);
    } else if (groups.numbered(number) != null
        || groups.locate(number) instanceof Whereabouts.Loading) {
      then.accept(!groups.isElsewhere(number));
    } else {
      // The other node's directory may be ahead of this one.
      Runnable look = () -> then.accept(!groups.isElsewhere(number));
      node.group().barrier(Callback.of(_ -> groups.whenCurrent(look), _ -> then.accept(false)));
    }
  }
}
