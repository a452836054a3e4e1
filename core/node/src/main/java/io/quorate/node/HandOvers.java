package io.quorate.node;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.ReplicaId;
import io.quorate.replica.ports.Setbacks;
import io.quorate.replica.ports.Setbacks.Work;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/// Starts the hand-overs (leadership transfers) of the groups that this node leads, and decides
/// when a further attempt may follow. Each attempt stops the writes of its group for a moment.
///
/// Other classes only find a [Reason], and [LeaderChoice] ranks the successors. A hand-over that an
/// operator asks for, or that precedes a stop, waits for nothing and is not repeated.
public final class HandOvers {
  /// Why a group is handed over.
  enum Reason {
    /// [LeaderSpread] has found a better node for the leader. After a failure, such hand-overs
    /// pause for 15 to 60 seconds.
    BALANCE,

    /// [SickLeader] moves the leaders off this node, because it is slow or badly connected. Bad
    /// links may well make that fail, so the pause after a failure begins at only one election
    /// timeout.
    SICKNESS,

    /// [FullDisks] moves the leader off this node, because its disk is full. The group keeps
    /// growing until the leader has moved, so there is no pause after a failure.
    FULL_DISK
  }

  /// The longest pause after hand-overs that have failed.
  private static final long MAX_PAUSE_NANOS = 60_000_000_000L;

  private final Node<?> node;

  /// The chosen successor for each group whose hand-over is under way, either to balance the
  /// leaders or because this node is slow or badly connected.
  private final Map<Group<?>, ReplicaId> planned = new LinkedHashMap<>();

  /// For each group that this node hands over because its disk is full, the time at which the
  /// hand-over began.
  private final Map<Group<?>, Long> forFullDisk = new LinkedHashMap<>();

  private long plannedAt;
  private int failures;
  private long balanceWaitsUntil = Long.MIN_VALUE;

  HandOvers(Node<?> node) {
    this.node = node;
  }

  /// Returns how long a leadership transfer to one of these members may take at present. Including
  /// its election, a transfer needs up to five round trips, each of which may be queued behind
  /// other data on the links.
  public long durationNanos(Collection<ReplicaId> targets) {
    return node.timing().electionNanos() + 5 * node.links().backlogNanos(targets);
  }

  /// Whether a hand-over for this reason may start now. Except for a full disk, the previous
  /// planned hand-overs must have ended, and the pause after a failure must be over.
  boolean mayStart(Reason reason) {
    long now = node.now();
    long firstPause = node.timing().electionNanos();
    return switch (reason) {
      case BALANCE -> havePlannedEnded() && now >= balanceWaitsUntil;
      case SICKNESS ->
          havePlannedEnded()
              && (failures == 0
                  || now - plannedAt >= Setbacks.pauseAfter(failures, firstPause, MAX_PAUSE_NANOS));
      case FULL_DISK -> true;
    };
  }

  /// Starts to transfer the leadership of a group to the voter `to`.
  ///
  /// @param why the event to log for the operator
  void start(Group<?> group, ReplicaId to, Reason reason, ElectionEvent why) {
    if (reason == Reason.FULL_DISK) {
      forFullDisk.put(group, node.now());
    } else {
      planned.put(group, to);
      plannedAt = node.now();
    }
    group.handOver(to, why);
  }

  /// Hands a group over to its best successor at once, if this node leads it.
  ///
  /// @return whether there is a successor
  public boolean resign(Group<?> group) {
    if (!group.isLeader()) {
      return false;
    }
    var next = node.leaderChoice().successor(group, voter -> !group.replica().isDown(voter));
    next.ifPresent(group::transferTo);
    return next.isPresent();
  }

  /// Returns the number of hand-overs under way that balance the leaders, or that move them off
  /// this node because it is slow or badly connected.
  int plannedCount() {
    return planned.size();
  }

  /// Whether a hand-over for a full disk has begun so recently that its election may still run.
  boolean isLeavingFullDisk(Group<?> group) {
    if (!forFullDisk.isEmpty()) {
      long nanos = durationNanos(node.group().replica().era().members());
      forFullDisk.values().removeIf(since -> node.now() - since > nanos);
    }
    return forFullDisk.containsKey(group);
  }

  /// Resets the count of failed hand-overs, because no group needs to move any more.
  void forgetFailures() {
    failures = 0;
    node.groups().forEach(each -> each.replica().setbacks().onEnd(Work.HAND_OVER));
  }

  /// Whether the planned hand-overs have ended. Those that have taken too long count as failed, and
  /// so as ended.
  boolean havePlannedEnded() {
    planned.keySet().removeIf(group -> !group.isLeader());
    if (planned.isEmpty()) {
      return true;
    } else if (node.now() - plannedAt < durationNanos(planned.values())) {
      return false;
    }
    planned.forEach((group, to) ->
        group
            .replica()
            .setbacks()
            .onFailure(Work.HAND_OVER, "PEER has not taken over in time", to.node()));
    planned.clear();
    balanceWaitsUntil =
        node.now() + Setbacks.pauseAfter(++failures, MAX_PAUSE_NANOS / 4, MAX_PAUSE_NANOS);
    return true;
  }
}
