package io.quorate.services.upkeep;

import io.quorate.base.FeatureLevel;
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

/// Raises the cluster's feature level when all nodes run a version that supports it. New kinds of
/// commands wait for it, because an earlier version would not apply them.
///
/// The leader proposes the level once every node has published it. A node that returns to an
/// earlier version may not have published that yet, so its last hello to the leader counts as well.
public final class FeatureLevelRaiser {
  private final Node<Outcome> node;
  private final Group<Outcome> group;
  private final ClusterView store;
  private final Consumer<String> log;

  /// @param log takes a line when this node has raised the level
  public FeatureLevelRaiser(
      Node<Outcome> node, Group<Outcome> group, ClusterView store, Consumer<String> log) {
    this.node = node;
    this.group = group;
    this.store = store;
    this.log = log;
  }

  public void addTo(GroupTasks tasks) {
    tasks.whenever(
        () -> store.featureLevel() < FeatureLevel.UNDERSTOOD && group.isLeader(), this::raise);
  }

  private void raise(GroupTasks.Done done) {
    long level = commonLevel();
    if (level > store.featureLevel()) {
      propose(level, done);
    } else {
      publishForAbsentNodes();
      done.after(GroupTasks.RETRY_NANOS);
    }
  }

  /// Another group lists the nodes of its first era. Some may be lost or removed, and never publish
  /// a level again. But no node below the level of `default` can take part, so they all count as
  /// having it.
  private void publishForAbsentNodes() {
    long level = node.group().replica().featureLevel();
    if (group.number() == Node.DEFAULT_GROUP || !FeatureLevel.CHANGES.isReachedAt(level)) {
      return;
    }
    for (var entry : store.directory()) {
      if (entry.understands() < level) {
        group.propose(Publication.inNameOf(entry, level).command(), Callback.ignored());
      }
    }
  }

  /// The highest level that all nodes support. During an upgrade, a new group needs the level of
  /// the earlier version. No group gets ahead of `default`, whose level keeps earlier versions out.
  private long commonLevel() {
    long most =
        group.number() == Node.DEFAULT_GROUP
            ? FeatureLevel.UNDERSTOOD
            : node.group().replica().featureLevel();
    long level =
        Math.min(
            most, store.directory().stream().mapToLong(NodeEntry::understands).min().orElse(0));
    while (level > 0 && !node.allSupport(level)) {
      level--;
    }
    return level;
  }

  private void propose(long level, GroupTasks.Done done) {
    group.propose(
        Command.ofNumber(DirectoryCommands.RAISE_LEVEL, level).encode(),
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
