package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.GroupTasks;
import io.quorate.node.Node;
import io.quorate.node.requests.Callback;
import io.quorate.replica.ports.Setbacks.Work;
import io.quorate.services.groups.ServedGroup;
import io.quorate.store.ClusterView;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupPlan;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Seat;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves each group that this node leads toward its planned members, protocol and options, one era
/// at a time.
///
/// A leader confirms its era in the directory once the era has decided an entry. It proposes a
/// stop-sign only when its own directory shows that confirmation. Otherwise a leader whose
/// directory lags could undo a later change. A group sleeps only when it has reached its plan, or
/// waits for its turn or for a node that is down.
final class Steering {
  /// The time between two checks of the groups that have not reached their plan. It doubles while
  /// none of them makes progress, because a node may be down for days.
  private static final long MIN_INTERVAL_NANOS = 10_000_000;

  private static final long MAX_INTERVAL_NANOS = 160_000_000;

  /// The maximum number of stop-signs that a node has in flight. Each era costs flushes of the
  /// journal, which the clients share.
  private static final int MAX_OPEN = 16;

  /// The maximum number of groups whose members a node changes at a time. The other groups sleep
  /// until their turn, because the heartbeats of 1,000 groups would leave little time for catching
  /// up.
  private static final int MAX_MOVING = 8;

  /// A group whose members have been changing for this long no longer counts toward `MAX_MOVING`,
  /// so that a slow group does not block the others.
  private static final long TURN_NANOS = 10_000_000_000L;

  /// The time within which a continuous backup that keeps up has read an entry.
  private static final long BACKUP_LAG_NANOS = 2_000_000_000L;

  private static final int MAX_CONFIRMED_AT_ONCE = 256;

  /// A stop-sign that this node has proposed, with the term and the time of the proposal.
  private record Proposal(long term, long at) {}

  /// A member's request to join its group again with an empty replica. The request is outdated
  /// after two election timeouts.
  private record Rejoin(ReplicaId member, long at) {}

  private final Node<Outcome> node;
  private final ClusterView store;
  private final long deadAfterNanos;
  private final GroupTasks.Timer nextLook;

  /// The stop-signs in flight, by the number of the group. They count as lost after an election
  /// timeout.
  private final Map<Integer, Proposal> stopSigns = new TreeMap<>();

  /// The groups that this node is moving toward their plan, by number, with the time at which each
  /// got its turn. A group stays in the map until it has reached its plan, its change is blocked,
  /// or this node no longer leads it.
  private final Map<Integer, Long> moving = new TreeMap<>();

  /// The pending request of a member to join again with an empty replica, by the number of the
  /// group.
  private final Map<Integer, Rejoin> rejoins = new TreeMap<>();

  private long intervalNanos = MIN_INTERVAL_NANOS;

  private boolean isConfirming;

  /// A sum over the confirmed voters of the groups, which changes whenever a group gets a new
  /// voter. It serves to detect that event.
  private long newVoters;

  private long keepsJournalsUntil = Long.MIN_VALUE;

  /// Creates the steering of a node.
  ///
  /// @param deadAfterNanos a node that has been down for this time counts as dead
  Steering(ServedGroup ofDefault, long deadAfterNanos) {
    this.deadAfterNanos = deadAfterNanos;
    this.node = ofDefault.node();
    this.store = ofDefault.store();
    this.nextLook = ofDefault.tasks().timer(this::steer);
  }

  /// Schedules a check of the groups soon, for example because the plan or a leader has changed.
  void onChange() {
    if (store.plan().hasBegun()) {
      planIn(MIN_INTERVAL_NANOS);
    }
  }

  /// Records that a member asks to join a group again with an empty replica. See
  /// [Group#onRejoinRequest].
  void onRejoinRequest(int group, ReplicaId member) {
    rejoins.put(group, new Rejoin(member, node.now()));
    onChange();
  }

  private void planIn(long delayNanos) {
    intervalNanos = delayNanos;
    nextLook.planIn(delayNanos);
  }

  private void steer() {
    var plan = store.plan();
    stopSigns.entrySet().removeIf(each -> isOver(each.getKey(), each.getValue()));
    rejoins.values().removeIf(each -> node.now() - each.at > 2 * node.timing().electionNanos());
    noteNewVoters(plan);
    var placements = plan.placements();
    var unconfirmed = new TreeMap<Integer, Era>();
    moving.keySet().removeIf(number -> !leads(number));
    boolean isUnderWay = false;
    for (var group : node.groups()) {
      var groupPlan = plan.groups().get(group.number());
      if (groupPlan != null && group.isLeader()) {
        isUnderWay |= steer(group, groupPlan, placements.apply(group.number()), unconfirmed);
      } else {
        group.replica().setbacks().onEnd(Work.CHANGE);
      }
    }
    confirm(unconfirmed);
    if (isUnderWay) {
      boolean moves = !stopSigns.isEmpty() || !unconfirmed.isEmpty();
      planIn(moves ? MIN_INTERVAL_NANOS : Math.min(2 * intervalNanos, MAX_INTERVAL_NANOS));
    }
  }

  private boolean isOver(int number, Proposal proposal) {
    var group = node.table().get(number);
    return group == null
        || group.leadership().term() != proposal.term
        || hasTimedOut(group, proposal);
  }

  private boolean hasTimedOut(Group<Outcome> group, Proposal proposal) {
    long backlog = node.links().backlogNanos(group.replica().voters());
    if (node.now() - proposal.at <= node.timing().electionNanos() + backlog) {
      return false;
    }
    group
        .replica()
        .setbacks()
        .onFailure(Work.CHANGE, "the voters have not committed the change in time", 0);
    return true;
  }

  private boolean isGone(long other) {
    return !node.isReachable(other)
        && (!store.plan().isMember(other) || node.health().downNanos(other) >= deadAfterNanos);
  }

  private boolean leads(int number) {
    var group = node.table().get(number);
    return group != null && group.isLeader();
  }

  /// Takes the next step that brings one group closer to its plan.
  ///
  /// @param unconfirmed receives the group's era if that era has to be confirmed in the directory
  /// @return whether the group has not reached its plan
  private boolean steer(
      Group<Outcome> group, GroupPlan plan, Placement wanted, Map<Integer, Era> unconfirmed) {
    var replica = group.replica();
    var era = replica.era();
    var rejoining = rejoiningMemberOf(group);
    if (era.number() == plan.confirmed().number() && rejoining == null) {
      if (plan.target().isMetBy(era) && Placement.of(era).equals(wanted)) {
        moving.remove(group.number());
        replica.setbacks().onEnd(Work.CHANGE);
        return false;
      } else if (!mayMove(group, plan, wanted)) {
        return true;
      }
    }
    replica.wake();
    if (replica.decided() == era.base()) {
      // The era can be confirmed only after it has decided an entry. So a no-op is proposed,
      // because a Zab leader appends no entry by itself.
      if (replica.status().last() == era.base()
          && replica.status().leadership().isLedBy(replica.id())) {
        replica.proposeNoOp();
      }
    } else if (era.number() > plan.confirmed().number()) {
      if (unconfirmed.size() < MAX_CONFIRMED_AT_ONCE) {
        unconfirmed.put(group.number(), era);
      }
    } else if (era.number() == plan.confirmed().number()
        && stopSigns.size() < MAX_OPEN
        && !stopSigns.containsKey(group.number())) {
      var next =
          rejoining != null
              ? NextEra.without(
                  rejoining, era, plan.target(), replica.id(), replica.membersInStep())
              : NextEra.after(
                  era,
                  plan.target(),
                  wanted,
                  replica.id(),
                  replica.membersInStep(),
                  this::isGone,
                  voters -> node.leaderChoice().firstLeaderOfEra(group, voters));
      if (next != null && !losesUnreadEntries(group, next)) {
        stopSigns.put(group.number(), new Proposal(group.leadership().term(), node.now()));
        replica.proposeStopSign(next);
      }
    }
    return true;
  }

  private void noteNewVoters(ClusterPlan plan) {
    long sum =
        plan.groups().values().stream()
            .flatMap(each -> each.confirmed().voters().stream())
            .mapToLong(voter -> voter.era() - 1)
            .sum();
    if (sum != newVoters) {
      newVoters = sum;
      keepsJournalsUntil = node.now() + BACKUP_LAG_NANOS;
    }
  }

  /// Whether the next era has to wait for a continuous backup. A node that leaves `default` takes
  /// its journal with it, and new voters lack the older entries in that journal. So the node stays
  /// until the backup has had the time to read those entries.
  private boolean losesUnreadEntries(Group<Outcome> group, Era next) {
    return group.number() == Node.DEFAULT_GROUP
        && node.now() < keepsJournalsUntil
        && store.plan().nodes(Seat::isLeaving).stream()
            .anyMatch(each -> next.memberOn(each) == null && node.isReachable(each));
  }

  private @Nullable ReplicaId rejoiningMemberOf(Group<Outcome> group) {
    var request = rejoins.get(group.number());
    return request != null && group.replica().era().isMember(request.member)
        ? request.member
        : null;
  }

  /// Whether a group may take a step toward its plan now, given the limit on groups that change at
  /// the same time. `default` and a switch of protocol never wait for that limit.
  private boolean mayMove(Group<Outcome> group, GroupPlan plan, Placement wanted) {
    long now = node.now();
    boolean isUrgent =
        group.number() == Node.DEFAULT_GROUP || !plan.target().isMetBy(plan.confirmed());
    if (!isUrgent
        && !moving.containsKey(group.number())
        && moving.values().stream().filter(since -> now - since < TURN_NANOS).count()
            >= MAX_MOVING) {
      return false;
    } else if (isBlocked(group, plan, wanted)) {
      moving.remove(group.number());
      // Only a voter that is down is reported as an obstacle here. A newly added node that has yet
      // to be started is not, because the list of changes already shows that.
      var setbacks = group.replica().setbacks();
      setbacks.onEnd(Work.CHANGE);
      group.replica().voters().stream()
          .filter(
              voter -> !node.isReachable(voter.node()) && wanted.voters().contains(voter.node()))
          .findFirst()
          .ifPresent(down -> setbacks.onObstacle(Work.CHANGE, "PEER is down", down.node()));
      return false;
    } else if (moving.putIfAbsent(group.number(), now) == null) {
      group.replica().setbacks().onEnd(Work.CHANGE);
    }
    return true;
  }

  /// Whether a group's change is blocked, that is, whether [NextEra] would find no next era even if
  /// all members that are up had caught up.
  private boolean isBlocked(Group<Outcome> group, GroupPlan plan, Placement wanted) {
    var era = group.replica().era();
    var up = new TreeSet<>(era.members());
    up.removeIf(member -> !node.isReachable(member.node()));
    return NextEra.after(
            era, plan.target(), wanted, group.replica().id(), up, this::isGone, List::getFirst)
        == null;
  }

  private void confirm(SortedMap<Integer, Era> eras) {
    if (!eras.isEmpty() && !isConfirming) {
      isConfirming = true;
      node.group()
          .propose(
              new PlanChange.Confirm(eras).command(),
              Callback.of(outcome -> isConfirming = false, why -> isConfirming = false));
    }
  }
}
