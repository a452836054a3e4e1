package io.quorate.services.directory;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Bytes;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.commit.Suspension;
import io.quorate.services.commit.TransactionEnd;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupDeletion;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.session.SessionCommands;

/// Finishes the deletion of a group. A deletion first closes the group in its own log, and then
/// removes it from the directory in `default`. The node that began the deletion may fail between
/// the two steps.
///
/// A numbered or forced deletion, and a restore that replaces a group, only suspend its
/// transactions, because they take effect in `default`. The transactions resume if that change is
/// cancelled.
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
    tasks.whenever(
        () -> own.store().transactions().deletion() != null && own.group().isLeader(),
        done -> {
          var deletion = requireNonNull(own.store().transactions().deletion());
          node.after(
              own.group(),
              2 * Suspension.PATIENCE * node.timing().electionNanos(),
              () -> cancel(deletion, done));
        });
  }

  /// Settles a deletion in `default`, and resumes the transactions if the group still exists then.
  private void cancel(TransactionId deletion, GroupTasks.Done done) {
    var settle =
        new Command(
            SessionCommands.SETTLE,
            deletion.session(),
            deletion.number(),
            0,
            Authority.NODE,
            Bytes.EMPTY);
    var resume =
        Command.of(TransactionCommands.RESUME_AFTER_DELETION, TransactionId.CODEC.encode(deletion));
    Callback<Outcome> ended = Callback.of(_ -> done.after(0), _ -> done.after(0));
    node.group()
        .propose(
            settle.encode(),
            Callback.of(
                outcome -> {
                  if (!TransactionEnd.isOpen(outcome)
                      && directory.groups().numbered(own.number()) != null) {
                    own.group().propose(resume.encode(), ended);
                  } else {
                    done.after(0);
                  }
                },
                ended::onFailure));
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
