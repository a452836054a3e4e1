package io.quorate.node;

import static java.util.Objects.requireNonNull;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Input.Suspicion;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.HandOvers.Reason;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.Setbacks.Work;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Spreads the leaders of groups over the nodes. After a restart, one node could otherwise lead
/// most groups forever.
///
/// Every node counts the groups that each node leads. If it leads at least two more than another
/// voter, it hands over one of them, and counts again a little later. So leaders move only until
/// the numbers differ by one, and never back and forth. The group `default` is counted, but its
/// leader is not moved, because operators place it.
///
/// With placement, no node sees all leaders. So each node tells the others how many groups it
/// leads, and the load of those groups. If the busiest node has stayed much busier than another
/// voter, it hands over a group whose load is about half of the difference. A busy group moves to
/// even out the numbers only if that also evens out the load.
///
/// Before any balancing, a group's leader moves away from a node that does not
/// [suit][LeaderChoice#suits] the group, and no group is handed to such a node. This rule also
/// holds for `default`. A sick node gives up its groups at once: see [SickLeader].
///
/// Groups that sleep are handed over, too. That wakes each of them once, for a few seconds. If they
/// stayed, many groups that wake up together would meet on one node, and would have to move while
/// their clients wait.
///
/// A new leader gives each short lease its full TTL again. So a group keeps its leader while one of
/// its leases is running out.
final class LeaderSpread<R> {
  /// For how many election timeouts the links must be stable before leaders move. A node that has
  /// just returned may fail again, or be stopped for the next step of a rolling restart.
  private static final int QUIET_TIMEOUTS = 5;

  /// How long the balancing of leaders pauses after a disk has hung. A disk that hangs again and
  /// again would otherwise stop the writes of the same groups each time.
  private static final long TROUBLE_NANOS = 60_000_000_000L;

  /// The maximum number of groups that a node hands over at once because it is a bad place for
  /// their leaders, or is slow or badly connected.
  private static final int MAX_RETURNS = 16;

  /// A group with less load than this is not worth moving to even out the load. Such a group may
  /// always move to even out the numbers of leaders, whatever that does to the load.
  private static final long MIN_LOAD = 100;

  /// The number of consecutive periodic checks in which a node must have been the busiest before it
  /// hands a group over because of its load. That is about half a minute.
  private static final int BUSY_TURNS = 20;

  static final String LEASE_RUNS_OUT = "a lease is running out, and a new leader would renew it";

  final SickLeader sickLeader;
  private final Node<R> node;
  private final LeaderLoads loads = new LeaderLoads();

  /// The latest report of each other node on how many groups it leads, and on their load.
  private final Map<Long, GroupMessage.Leading> reports = new TreeMap<>();

  private boolean hasBegun;
  private int busyTurns;
  private long loadHandOvers;

  /// The nodes to which this node's link is broken.
  private final Set<Long> broken = new TreeSet<>();

  /// When a link last broke or was opened.
  private long changedAt;

  LeaderSpread(Node<R> node) {
    this.node = node;
    this.sickLeader = new SickLeader(node);
  }

  /// Starts the periodic checks. Later calls do nothing.
  void begin() {
    if (!hasBegun) {
      hasBegun = true;
      changedAt = node.now();
      waitForNext();
    }
  }

  /// Schedules the next check of the leaders' balance after one to two election timeouts. A
  /// hand-over usually lasts one timeout at most. The random part spreads the checks of the nodes,
  /// so that they rarely choose the same target at the same time.
  private void waitForNext() {
    long timeout = node.timing().electionNanos();
    node.after(timeout + node.random().nextLong(timeout), this::turn);
  }

  void onSuspicion(long peer, Suspicion suspicion) {
    // Only a change in the set of broken links counts, because the network reports a node that is
    // down repeatedly.
    if (suspicion == Suspicion.WITHDRAWN ? broken.remove(peer) : broken.add(peer)) {
      changedAt = node.now();
      if (suspicion == Suspicion.WITHDRAWN) {
        node.leaderChoice().onReturn(peer);
      }
    }
  }

  /// Notes that a node has fallen silent or is heard again, which restarts the wait for stable
  /// links before leaders may move.
  void onLivenessChange() {
    changedAt = node.now();
  }

  private void turn() {
    waitForNext();
    long now = node.now();
    if (node.usesPlacement()) {
      loads.measure(now, node.groups());
      busyTurns = isBusiest() ? busyTurns + 1 : 0;
      node.group().sendToOthers(new GroupMessage.Leading(led(node.id(), false), loads.total()));
    }
    if (node.groups().stream().anyMatch(each -> each.replica().isImpaired())) {
      node.keepLeaders(TROUBLE_NANOS);
    }
    var handOvers = node.handOvers();
    if (!handOvers.havePlannedEnded()) {
      return;
    }
    node.groups().forEach(this::explainLeaderZone);
    node.groups().stream()
        .filter(each -> !each.isLeader() || !node.sickNodes().isSick())
        .forEach(each -> each.replica().setbacks().onEnd(Work.SICK_LEADER));
    if (!handOvers.mayStart(Reason.BALANCE) || !isQuietSince(changedAt)) {
      return;
    }
    boolean mayMove = now >= node.group().leadersStayUntil();
    leaveUnsuitedNode(mayMove);
    if (handOvers.plannedCount() == 0 && mayMove && (busyTurns < BUSY_TURNS || !relieve())) {
      handOverOne();
    }
    if (handOvers.plannedCount() == 0) {
      handOvers.forgetFailures();
    }
  }

  /// Hands over the groups that a better node can lead. It is called in each tick while this node
  /// is too slow or too badly connected to lead.
  void leaveSickNode() {
    begin();
    var handOvers = node.handOvers();
    if (!handOvers.mayStart(Reason.SICKNESS)) {
      return;
    }
    for (var group : node.groups()) {
      if (handOvers.plannedCount() < MAX_RETURNS
          && group.isLeader()
          && node.now() - group.ledSince() >= node.timing().electionNanos()) {
        sickLeader
            .moveOf(group, voter -> obstacleToLead(group, voter.node()) == null)
            .ifPresent(move -> handOvers.start(group, move.to(), Reason.SICKNESS, move.why()));
      }
    }
  }

  private void handOver(Group<R> group, ReplicaId to, ElectionEvent why) {
    node.handOvers().start(group, to, Reason.BALANCE, why);
  }

  /// Reports why this node still leads a group outside of its leader zone, unless it is only
  /// waiting for the links and the leadership to be stable.
  private void explainLeaderZone(Group<R> group) {
    var replica = group.replica();
    replica.setbacks().onEnd(Work.LEADER_ZONE);
    if (!group.isLeader()) {
      replica.setbacks().onEnd(Work.HAND_OVER);
      return;
    }
    var wanted = node.leaderChoice().inLeaderZone(group);
    if (!wanted.isEmpty()
        && !wanted.contains(replica.id())
        && isQuietSince(group.ledSince())
        && wanted.stream().allMatch(voter -> obstacleToReturn(group, voter.node()) != null)) {
      long first = wanted.getFirst().node();
      replica
          .setbacks()
          .onObstacle(Work.LEADER_ZONE, requireNonNull(obstacleToReturn(group, first)), first);
    }
  }

  private @Nullable String obstacleToReturn(Group<R> group, long other) {
    if (node.diskStates().delayNanosOf(other) > 0) {
      return "the disk of PEER is slow";
    } else if (node.health().of(other) == PeerHealth.State.SLOW) {
      return "PEER is slow, or has been so lately";
    }
    return group.hasLeaseRunningOut() ? LEASE_RUNS_OUT : obstacleToLead(group, other);
  }

  private boolean isQuietSince(long time) {
    return node.now() - time >= QUIET_TIMEOUTS * node.timing().electionNanos();
  }

  /// Hands over the leadership of the groups for which this node is outside the leader zone, or far
  /// from a quorum. A node that has only just become the leader waits a while first, because its
  /// predecessor may have handed over in order to shut down.
  ///
  /// @param mayMove false while the leaders are to stay after an operator's move. Groups still
  ///   return to their leader zone then
  private void leaveUnsuitedNode(boolean mayMove) {
    var choice = node.leaderChoice();
    int left = MAX_RETURNS;
    for (var group : node.groups()) {
      if (left == 0 || !group.isLeader() || choice.isWellPlaced(group, node.id())) {
        continue;
      }
      boolean isForZone = choice.hasLeaderZone(group);
      var to =
          choice.successor(
              group,
              voter ->
                  choice.suits(group, voter.node())
                      && obstacleToReturn(group, voter.node()) == null);
      if (to.isPresent() && (isForZone || mayMove) && isQuietSince(group.ledSince())) {
        var era = group.replica().era();
        var distances = node.distances();
        left--;
        handOver(
            group,
            to.get(),
            isForZone
                ? new ElectionEvent.ToLeaderZone(to.get())
                : new ElectionEvent.ToNearer(
                    to.get(),
                    distances.toQuorum(to.get().node(), era),
                    distances.toQuorum(node.id(), era)));
      }
    }
  }

  void onReport(long other, GroupMessage.Leading report) {
    reports.put(other, report);
  }

  long loadHandOvers() {
    return loadHandOvers;
  }

  /// The load of the groups that a node leads; negative if it is unknown.
  private long loadOf(long other) {
    var report = reports.get(other);
    return report == null || !node.isReachable(other) ? -1 : report.load();
  }

  /// Whether this node is among the busiest nodes, and much busier than the least busy one. Any
  /// node with at least three quarters of the highest load counts as among the busiest, because the
  /// very busiest one may have no group that can move.
  private boolean isBusiest() {
    long here = loads.total();
    var others =
        reports.keySet().stream()
            .mapToLong(this::loadOf)
            .filter(load -> load >= 0)
            .summaryStatistics();
    return others.getCount() > 0
        && 4 * here >= 3 * others.getMax()
        && isMuchBusier(here, others.getMin());
  }

  private static boolean isMuchBusier(long here, long there) {
    return there >= 0 && here - there >= Math.max(2 * MIN_LOAD, here / 3);
  }

  /// Hands a group over to a much less busy node.
  ///
  /// @return whether it has handed a group over
  private boolean relieve() {
    long here = loads.total();
    for (long other :
        reports.keySet().stream().sorted(Comparator.comparingLong(this::loadOf)).toList()) {
      long there = loadOf(other);
      var chosen =
          movable(other)
              .filter(each -> isMuchBusier(here, there) && loads.of(each) >= MIN_LOAD)
              .filter(each -> 3 * loads.of(each) <= 2 * (here - there))
              .max(Comparator.comparingLong(loads::of));
      if (chosen.isPresent()) {
        var to = requireNonNull(chosen.get().replica().era().memberOn(other));
        handOver(chosen.get(), to, new ElectionEvent.Relieved(to, there, here));
        loadHandOvers++;
        busyTurns = 0;
        return true;
      }
    }
    return false;
  }

  /// Returns the groups that this node may hand over to the node `to`.
  private Stream<Group<R>> movable(long to) {
    return node.groups().stream()
        .filter(each -> each.number() != Node.DEFAULT_GROUP && each.isLeader())
        .filter(each -> canLead(each, to) && !each.hasLeaseRunningOut());
  }

  private void handOverOne() {
    long here = led(node.id(), false);
    var others =
        node.group().replica().era().members().stream()
            .filter(each -> each.node() != node.id())
            .sorted(Comparator.comparingLong(each -> ledByOther(each.node())))
            .toList();
    for (var other : others) {
      long there = ledByOther(other.node());
      var chosen = here - there < 2 ? null : choose(other.node());
      if (chosen != null) {
        var to = requireNonNull(chosen.replica().era().memberOn(other.node()));
        handOver(chosen, to, new ElectionEvent.HandedOver(to, there, here));
        return;
      }
    }
  }

  /// The number of groups that another node leads. With placement, this is the higher of its report
  /// and of what this node sees. A report may be a few seconds old, and the groups on this node
  /// show more recent hand-overs.
  private long ledByOther(long other) {
    long seen = led(other, false);
    var report = reports.get(other);
    return node.usesPlacement()
        ? Math.max(seen, report == null ? Long.MAX_VALUE : report.groups())
        : seen;
  }

  private long led(long by, boolean isOnlyAwake) {
    return node.groups().stream()
        .filter(each -> {
          var leader = each.leadership().leader();
          return leader != null
              && leader.node() == by
              && !(isOnlyAwake && each.replica().isAsleep());
        })
        .count();
  }

  /// Chooses a group whose leadership to hand over to the node `to`, or returns null if none may
  /// move. If this node leads more awake groups than that node does, an awake group is preferred,
  /// and otherwise a sleeping one.
  private @Nullable Group<R> choose(long to) {
    boolean prefersAsleep = led(node.id(), true) <= led(to, true);
    Group<R> found = null;
    for (var each : movable(to).toList()) {
      if (loads.of(each) < Math.max(MIN_LOAD, loads.total() - loadOf(to))) {
        if (each.replica().isAsleep() == prefersAsleep) {
          return each;
        }
        found = each;
      }
    }
    return found;
  }

  private boolean canLead(Group<R> group, long other) {
    return node.leaderChoice().suitsClearly(group, other) && obstacleToLead(group, other) == null;
  }

  /// Returns why another node should not take over the leadership of a group, as a cause for
  /// `Setbacks`, or null if it may.
  private @Nullable String obstacleToLead(Group<R> group, long other) {
    var replica = group.replica();
    var era = replica.era();
    var to = era.memberOn(other);
    if (to == null || !replica.voters().contains(to)) {
      return "PEER does not vote";
    } else if (replica.isDown(to) || !node.isReachable(other)) {
      return "PEER is down";
    } else if (node.diskStates().isFull(other)) {
      return "the disk of PEER is full";
    } else if (node.distances().reachOf(other, era) < node.distances().reachOf(node.id(), era)) {
      return "PEER has links to fewer voters than this node";
    }
    return replica.status().peers().stream()
            .anyMatch(peer -> peer.id().equals(to) && replica.hasCaughtUp(peer))
        ? null
        : "PEER has not caught up";
  }
}
