package io.quorate.services.groups;

import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Keeps a starting node from serving a group that was recovered without it. The group's old voters
/// could otherwise form a quorum, and acknowledge writes that are dropped when they meet the other
/// nodes.
///
/// A group whose voters differ from those of `default` waits until the node has passed one barrier
/// in `default`. The node has then applied each recovery that was finished before its start. A
/// group with the same voters needs no wait, because it cannot lose its quorum while `default` has
/// one.
final class OldVoterGuard {
  private static final long RETRY_NANOS = 100_000_000;

  private final Node<?> node;
  private final Consumer<Runnable> whenCurrent;
  private final List<Group<?>> waiting = new ArrayList<>();

  /// Creates the guard for one start of a node.
  ///
  /// @param whenCurrent runs an action once the node has closed the groups that its directory lacks
  OldVoterGuard(Node<?> node, Consumer<Runnable> whenCurrent) {
    this.node = node;
    this.whenCurrent = whenCurrent;
  }

  /// Makes a group hold its calls back until this node has caught up with `default`, if the group's
  /// voters differ from those of `default`. This method is called before the group gets its first
  /// call, while the node follows its current directory.
  void guard(Group<?> group) {
    var ofDefault = node.group();
    if (ofDefault.barrierAgeNanos().isEmpty() && !votersOf(group).equals(votersOf(ofDefault))) {
      group.setAwaitsDefault(true);
      waiting.add(group);
      if (waiting.size() == 1) {
        ask();
      }
    }
  }

  private static List<Long> votersOf(Group<?> group) {
    return group.replica().voters().stream().map(ReplicaId::node).sorted().toList();
  }

  private void ask() {
    node.group()
        .barrier(
            Callback.of(
                _ -> whenCurrent.accept(this::release),
                _ -> node.after(node.group(), RETRY_NANOS, this::ask)));
  }

  private void release() {
    waiting.stream()
        .filter(group -> !group.isStopped())
        .forEach(group -> group.setAwaitsDefault(false));
    waiting.clear();
  }
}
