package io.quorate.services.upkeep;

import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Quorum;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.DirectoryCommands;
import io.quorate.store.cluster.directory.NodeEntry;
import io.quorate.store.cluster.directory.Publication;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.request.Outcome;
import java.util.function.Consumer;

/// Raises the feature level of a group. The command has no effect unless the directory says that
/// all nodes support the level.
///
/// A new group begins at a low level, and so do the data of an old release. Such a group holds all
/// other commands back until it has [FeatureLevel#OLDEST_PEER]. Every node that can take part
/// supports that level, because the handshake refuses the nodes that do not. So the leader
/// publishes the level in the name of all nodes, including lost ones.
///
/// `default` rises to a higher level only when every node has published its own support for that
/// level. A node that was rolled back to the previous release may not have published its lower
/// level yet, so the level in its last hello is checked as well. The other groups follow the level
/// of `default`.
public final class FeatureLevelRaiser {
  private final Node<Outcome> node;
  private final Group<Outcome> group;
  private final ClusterView store;
  private final Consumer<String> log;

  /// Whether this version has founded the cluster without data. The directory shows that for as
  /// long as a founder has not published its name, which also keeps the level from rising.
  private boolean isNewCluster;

  /// Creates the task that raises the feature level of one group.
  ///
  /// @param log takes a line when this node has raised the level
  public FeatureLevelRaiser(
      Node<Outcome> node, Group<Outcome> group, ClusterView store, Consumer<String> log) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.log = log;
  }

  /// The feature level that every node is certain to support, because a node without it cannot take
  /// part in the cluster.
  static long levelOfAllNodes(Node<?> node) {
    return Math.max(FeatureLevel.OLDEST_PEER, node.group().replica().featureLevel());
  }

  public void addTo(GroupTasks tasks) {
    tasks.once(this::hasUnpublishedFounder, () -> isNewCluster = true);
    tasks.whenever(
        () -> isBelow(FeatureLevel.UNDERSTOOD) && group.isLeader(),
        done -> group.whenLeaderIsCurrent(() -> raise(done)));
    tasks.whenever(
        () -> isBelow(FeatureLevel.OLDEST_PEER) && !group.isLeader(),
        done -> node.after(group, GroupTasks.RETRY_NANOS, () -> raiseAsFollower(done)));
  }

  private boolean hasUnpublishedFounder() {
    return isBelow(FeatureLevel.FITTING_HISTORY.number())
        && store.directory().stream()
            .anyMatch(each -> each.name().isEmpty() && !each.version().isEmpty());
  }

  private boolean isBelow(long level) {
    return store.featureLevel() < level && !store.directory().isEmpty();
  }

  /// Raises the feature level from a follower if the leader has not done so. A leader of the
  /// previous release waits for a lost node before it raises that release's level, while this node
  /// holds its commands back. The follower needs links to a quorum, because otherwise the group may
  /// depend on nodes that are too old for the level.
  private void raiseAsFollower(GroupTasks.Done done) {
    var quorum = Quorum.ofElectedTerms(group.replica().era());
    if (isBelow(FeatureLevel.OLDEST_PEER)
        && quorum.suffices(voter -> node.isReachable(voter.node()))) {
      group.barrier(Callback.of(_ -> raise(done), _ -> done.after(0)));
    } else {
      done.after(0);
    }
  }

  private void raise(GroupTasks.Done done) {
    long certain = levelOfAllNodes(node);
    long level = group.number() == Node.DEFAULT_GROUP ? highestSupported(certain) : certain;
    if (level <= store.featureLevel()) {
      done.after(GroupTasks.RETRY_NANOS);
      return;
    }
    for (var entry : store.directory()) {
      if (entry.understands() < certain) {
        group.proposeAtAnyLevel(Publication.inNameOf(entry, certain).command(), Callback.ignored());
      }
    }
    propose(level, done);
  }

  /// Returns the highest feature level that all nodes have published and named in their hellos.
  ///
  /// @param certain the level to return if the nodes support no higher one
  private long highestSupported(long certain) {
    long published = store.directory().stream().mapToLong(NodeEntry::understands).min().orElse(0);
    long level = Math.min(published, FeatureLevel.UNDERSTOOD);
    while (level > certain && !node.allSupport(level)) {
      level--;
    }
    return Math.max(level, certain);
  }

  private void propose(long level, GroupTasks.Done done) {
    var type =
        isNewCluster && FeatureLevel.FITTING_HISTORY.isReachedAt(level)
            ? DirectoryCommands.RAISE_NEW_CLUSTER
            : DirectoryCommands.RAISE_LEVEL;
    group.proposeAtAnyLevel(
        Command.ofNumber(type, level).encode(),
        Callback.of(
            _ -> {
              if (store.featureLevel() >= level) {
                log.accept(
                    "the cluster has feature level %s: versions that do not support it can no longer open its data"
                        .formatted(store.featureLevel()));
              }
              done.after(GroupTasks.RETRY_NANOS);
            },
            _ -> done.after(GroupTasks.RETRY_NANOS)));
  }
}
