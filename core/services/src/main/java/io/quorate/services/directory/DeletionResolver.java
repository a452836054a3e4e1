package io.quorate.services.directory;

import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupDeletion;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;

/// Finishes the deletion of a group. A deletion first closes the group in its own log, and then
/// removes it from the directory in `default`. The node that began the deletion may fail between
/// the two steps.
///
/// A restore that replaces a group likewise suspends the transactions of the old group first. They
/// resume if the restore is cancelled.
public final class DeletionResolver {
  /// How long this node leaves a deletion to the node that began it. It is also the time between
  /// two attempts.
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final Node<Outcome> node;
  private final ServedGroup own;
  private final ClusterView directory;

  /// Creates the resolver for the deletion of the group `own`.
  ///
  /// @param directory the store of `default`
  public DeletionResolver(Node<Outcome> node, ServedGroup own, ClusterView directory) {
    this.directory = directory;
    this.node = node;
    this.own = own;
  }

  /// Schedules the periodic checks that finish a deletion, or resume transactions after a cancelled
  /// restore. They repeat until the group has stopped on this node.
  public void addTo(GroupTasks tasks) {
    tasks.every(PATIENCE_NANOS, () -> own.store().transactions().isClosedFinally(), this::remove);
    tasks.every(
        PATIENCE_NANOS,
        () -> own.store().transactions().successor() != 0 && own.group().isLeader(),
        this::resumeIfCancelled);
  }

  private void resumeIfCancelled() {
    int successor = own.store().transactions().successor();
    Runnable look =
        () -> {
          if (successor != 0 && !directory.groups().restores().contains(successor)) {
            own.group()
                .propose(
                    Command.ofNumber(TransactionCommands.RESUME, successor).encode(),
                    Callback.ignored());
          }
        };
    node.group().barrier(Callback.of(_ -> look.run(), _ -> {}));
  }

  private void remove() {
    var request = GroupDeletion.CODEC.encode(new GroupDeletion(own.name(), own.number()));
    node.group().propose(Command.ofNode(GroupChanges.DELETE, request).encode(), Callback.ignored());
  }
}
