package io.quorate.services.groups;

import io.quorate.node.Countdown;
import io.quorate.node.Node;
import io.quorate.services.forwarding.Replicas;
import io.quorate.store.directory.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Finds the replicas of groups in this node's directory.
final class KnownReplicas implements Replicas {
  private final Node<?> node;
  private final GroupKeeper groups;

  KnownReplicas(Node<?> node, GroupKeeper groups) {
    this.node = node;
    this.groups = groups;
  }

  @Override
  public List<Long> votersOf(List<Integer> numbers) {
    var store = groups.ofDefault().store();
    var voters = new ArrayList<>(node.members().nodes().keySet());
    for (var entry : store.groups().withReplicas()) {
      if (numbers.contains(entry.number())) {
        voters.retainAll(Placement.of(store.plan().confirmed(entry)).voters());
      }
    }
    return voters;
  }

  @Override
  public void checkOwn(List<Integer> numbers, Consumer<Boolean> then) {
    if (node.outOfService() != null || numbers.stream().anyMatch(groups::lacks)) {
      then.accept(false);
      return;
    }
    // The other node's directory may be ahead of this one.
    var missing = new ArrayList<Integer>();
    Countdown.forAll(
        numbers,
        (number, done) ->
            groups.find(
                number,
                _ -> {
                  missing.add(number);
                  done.run();
                },
                _ -> done.run()),
        () -> then.accept(missing.isEmpty()));
  }
}
