package io.quorate.node;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.distance.Lags;
import io.quorate.replica.ports.Setbacks.Work;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses new leaders for the groups that this node leads while it is sick (see `SickNodes`), that
/// is, too slow or too badly connected to lead.
///
/// A group goes only to a voter that serves it clearly better, and never leaves its leader zone.
/// Unlike other planned moves, this one does not wait until the links are stable, because a lossy
/// link never is.
///
/// A request to [keep the leaders][Node#keepLeaders] holds only if it came while this node was
/// already sick. So an operator can make a sick node the leader, but a request from before the
/// sickness does not prolong an outage.
final class SickLeader {
  /// The minimum interval between two periods of being too slow or badly connected in which this
  /// node hands over groups whose leases are about to expire. A new leader renews all short leases,
  /// so frequent moves could keep a lease from ever expiring.
  private static final long RENEWAL_NANOS = 600_000_000_000L;

  /// A planned leadership transfer: the successor, and the reason to log.
  record Move(ReplicaId to, ElectionEvent why) {}

  private final Node<?> node;
  private long keptAt = Long.MIN_VALUE;
  private long keptUntil = Long.MIN_VALUE;
  private long renewedAt = Long.MIN_VALUE;

  SickLeader(Node<?> node) {
    this.node = node;
  }

  void onKeepLeaders(long until) {
    keptUntil = isDuringSickness(keptAt) ? Math.max(keptUntil, until) : until;
    keptAt = node.now();
  }

  private boolean isDuringSickness(long time) {
    return time >= node.sickNodes().symptomsSince();
  }

  /// Returns the leadership transfer that a group should make now, if any. If something forbids it,
  /// the obstacle is recorded in the group's `Setbacks`.
  ///
  /// @param canLead whether a voter is able to take over, and reaches no fewer voters than this
  ///   node
  Optional<Move> moveOf(Group<?> group, Predicate<ReplicaId> canLead) {
    var choice = node.leaderChoice();
    var zone = choice.inLeaderZone(group);
    boolean isInZone = zone.contains(group.replica().id());
    var successor =
        choice.successor(
            group,
            voter ->
                (!isInZone || zone.contains(voter))
                    && gainOf(group, voter) != null
                    && canLead.test(voter));
    var obstacle = successor.isEmpty() ? null : obstacleToLeave(group);
    if (obstacle != null) {
      group.replica().setbacks().onObstacle(Work.SICK_LEADER, obstacle, 0);
      return Optional.empty();
    }
    group.replica().setbacks().onEnd(Work.SICK_LEADER);
    if (successor.isPresent() && group.hasLeaseRunningOut()) {
      renewedAt = node.now();
    }
    return successor.map(to -> new Move(to, requireNonNull(gainOf(group, to))));
  }

  private @Nullable String obstacleToLeave(Group<?> group) {
    long now = node.now();
    var sick = node.sickNodes();
    if (isDuringSickness(keptAt) && now < keptUntil) {
      return "leaders stay for a while after a move-leader, a shutdown or a hanging disk";
    } else if (!sick.isHalfConnected() && sick.doesLoadSlowEachLeader(now)) {
      return "the last leader was slow too, so the load may be the cause";
    }
    boolean mayRenew = isDuringSickness(renewedAt) || now >= renewedAt + RENEWAL_NANOS;
    return group.hasLeaseRunningOut() && !mayRenew ? LeaderSpread.LEASE_RUNS_OUT : null;
  }

  /// Why another voter would be the better leader; null if it would not.
  private @Nullable ElectionEvent gainOf(Group<?> group, ReplicaId voter) {
    var era = group.replica().era();
    var distances = node.distances();
    var lags = node.lags();
    long other = voter.node();
    if (!lags.hasReported(other)) {
      return null;
    }
    boolean reachesMore =
        Stream.of(era.voters(), era.members())
            .anyMatch(some -> distances.reachOf(other, some) > distances.reachOf(node.id(), some));
    if (node.sickNodes().isHalfConnected() && reachesMore) {
      return new ElectionEvent.ToBetterConnected(voter);
    }
    long there = lags.toQuorum(other, era);
    long here = lags.toQuorum(node.id(), era);
    boolean isFaster =
        node.sickNodes().isSlow()
            && Lags.isMuchWorse(here, there)
            && there + distances.toQuorum(other, era) < here + distances.toQuorum(node.id(), era);
    return isFaster ? new ElectionEvent.ToFaster(voter, there, here) : null;
  }
}
