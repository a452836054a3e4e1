package io.quorate.services.routing;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.forwarding.Replicas;
import io.quorate.services.groups.GroupLocation;
import io.quorate.services.groups.GroupRegistry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Finds the replicas of groups in this node's directory.
public final class KnownReplicas implements Replicas {
  private final Node<?> node;
  private final GroupRegistry groups;

  public KnownReplicas(Node<?> node, GroupRegistry groups) {
    this.node = node;
    this.groups = groups;
  }

  @Override
  public List<Long> votersOf(int number) {
    return nodesOf(number, Era::voters);
  }

  @Override
  public List<Long> learnersOf(int number) {
    return nodesOf(number, Era::learners);
  }

  private List<Long> nodesOf(int number, Function<Era, List<ReplicaId>> members) {
    var store = groups.ofDefault().store();
    var planned = store.plan().groups().get(number);
    var entry = planned == null ? store.groups().withReplicas(number) : null;
    var era = planned != null ? planned.confirmed() : entry == null ? null : entry.firstEra();
    return era == null ? List.of() : members.apply(era).stream().map(ReplicaId::node).toList();
  }

  @Override
  public void checkOwn(int number, Consumer<Boolean> then) {
    if (node.outOfService() != null) {
      then.accept(false);
    } else if (groups.numbered(number) != null
        || groups.locate(number) instanceof GroupLocation.Loading) {
      then.accept(!groups.isElsewhere(number));
    } else {
      // This node first catches up with `default`, because the directory of the calling node may be
      // ahead of its own.
      Runnable look = () -> then.accept(!groups.isElsewhere(number));
      node.group().barrier(Callback.of(_ -> groups.whenCurrent(look), _ -> then.accept(false)));
    }
  }
}
