package io.quorate.services.backup;

import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.LoadingReplica;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.GroupChanges;
import io.quorate.store.cluster.directory.GroupEntry;
import io.quorate.store.cluster.directory.RestoreStep;
import io.quorate.store.cluster.restore.GroupLoader;
import io.quorate.store.etcd.command.Authority;
import io.quorate.store.etcd.request.Outcome;

/// Cancels a restore whose client has stopped sending parts, so that its group does not stay
/// forever.
///
/// The group's leader decides, because a follower may merely lag. If the group has no leader, the
/// leader of `default` decides. All replicas count the time, so that a change of leader does not
/// restart it.
public final class RestoreTimeout {
  private static final long INTERVAL_NANOS = 2_000_000_000;
  private static final long PATIENCE_NANOS = 30_000_000_000L;

  private final Node<Outcome> node;
  private final ClusterView ofDefault;
  private final LoadingReplica replica;
  private long parts;
  private long idleNanos;
  private boolean wasInCharge;

  public RestoreTimeout(Node<Outcome> node, ClusterView ofDefault, LoadingReplica replica) {
    this.node = node;
    this.ofDefault = ofDefault;
    this.replica = replica;
  }

  /// Schedules the periodic check for a stalled restore, which repeats until the restore has ended.
  public void addTo(GroupTasks tasks) {
    tasks.every(INTERVAL_NANOS, this::isPending, this::check);
  }

  private boolean isPending() {
    return ofDefault.groups().restores().pending().containsKey(replica.group().number());
  }

  private void check() {
    if (!isPending()) {
      return;
    }
    long before = parts;
    parts = replica.store().subject(GroupLoader.class).progress().parts();
    idleNanos = parts == before ? idleNanos + INTERVAL_NANOS : 0;
    // A new leader waits one interval before it may cancel the restore, so that it can apply the
    // parts that it has missed.
    boolean mayCancel = wasInCharge && isInCharge();
    wasInCharge = isInCharge();
    if (mayCancel && idleNanos >= PATIENCE_NANOS) {
      node.log(
          GroupEntry.logLine(replica.entry().name(), "cancelling a restore that gets no data"));
      var cancel = GroupChanges.command(new RestoreStep.Cancel(replica.group().number()));
      node.group().propose(cancel.by(Authority.NODE).encode(), Callback.ignored());
    }
  }

  private boolean isInCharge() {
    var group = replica.group();
    return group.leadership().leader() == null ? node.group().isLeader() : group.isLeader();
  }
}
