package io.quorate.services.placement;

import io.quorate.consensus.Quorum;
import io.quorate.node.messages.NodeReport;
import io.quorate.services.placement.Reason.Kind;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import io.quorate.store.cluster.directory.Placement;
import io.quorate.store.cluster.directory.PlanChange;
import io.quorate.store.cluster.directory.Seat;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which nodes should vote in the placed groups, and says why.
///
/// Repairs come first. They concern missing and surplus voters, and voters on nodes that are
/// leaving, drained, dead or full. Then [Balance] may improve a group that has reached its plan.
///
/// The placer keeps no state. It derives each move under way again from the voters that the group
/// has, and prefers the nodes that the plan names. So a move that has lost its reason, or does not
/// fit, is taken back.
///
/// The placer learns of a new era late, so a move may finish just as the placer reverts it. The
/// return to the former voters then looks like a new move without a reason. The placer does not
/// revert that return, because the plan and the group could otherwise swap their voters endlessly.
public final class Placer {
  /// `default` grows to this many voters, unless its number of replicas is configured.
  public static final int DEFAULT_VOTERS = 7;

  /// While this many groups have not reached their plan, only repairs may begin.
  static final int MAX_UNDER_WAY = 4;

  /// The input of the placer: the plan, the groups, and the state of the nodes.
  ///
  /// @param down the nodes that do not answer
  /// @param dead those among them that have been down for so long that they should be replaced
  /// @param full the nodes whose disk is full, so that their replicas stop following
  /// @param takenBack the groups whose last move reverted an earlier move
  /// @param reports the reports of the nodes that are up
  public record View(
      ClusterPlan plan,
      GroupDirectory directory,
      Set<Long> down,
      Set<Long> dead,
      Set<Long> full,
      Set<Integer> takenBack,
      Map<Long, NodeReport> reports) {}

  /// The output of the placer: the moves to plan, and their reasons.
  ///
  /// @param moves the new moves, at most one for each group
  /// @param reasons the reason of each group that has a new move, has a move under way, or waits
  /// @param isUneven whether the disks differ so much that a move is due if the difference lasts
  public record Decision(
      List<PlanChange.Move> moves, SortedMap<Integer, Reason> reasons, boolean isUneven) {}

  private final View view;
  private final ClusterPlan plan;
  private final boolean mayBePartition;
  private final NodeLoads loads;
  private final Disks disks;
  private final Balance balance;
  private final SortedMap<Integer, PlanChange.Move> moves = new TreeMap<>();
  private final SortedMap<Integer, Reason> reasons = new TreeMap<>();

  private Placer(View view) {
    this.view = view;
    this.plan = view.plan;
    this.loads = new NodeLoads(plan, node -> !view.down.contains(node));
    this.disks = new Disks(plan, view.reports);
    this.balance = new Balance(loads, disks, view.directory);
    plan.topology().voters().keySet().forEach(group -> disks.count(group, plannedOf(group), 1));

    // A drained node that is down is no sign of a partition, because it may be switched off for
    // maintenance.
    var members = plan.nodes(Seat::isMember);
    members.removeIf(node -> plan.topology().drained().contains(node) && view.down.contains(node));
    mayBePartition = 3 * members.stream().filter(view.down::contains).count() >= members.size();
    plan.topology().voters().keySet().forEach(this::repair);
  }

  /// Decides which replicas should move, first for repairs and then for a better balance.
  ///
  /// @param balancesSpace whether the disks have been uneven for long enough to justify moves
  public static Decision decide(View view, boolean balancesSpace) {
    var placer = new Placer(view);
    placer.improve(balancesSpace);
    return new Decision(
        List.copyOf(placer.moves.values()), placer.reasons, placer.balance.isUneven());
  }

  /// The reasons for the moves under way, and for the groups that wait.
  public static SortedMap<Integer, Reason> explain(View view) {
    return new Placer(view).reasons;
  }

  private NavigableSet<Long> plannedOf(int group) {
    return plan.placement(group).voters();
  }

  // The methods below repair groups that have missing, surplus or unusable voters.

  private void repair(int group) {
    var planned = plannedOf(group);
    var present = Placement.of(plan.of(group).confirmed()).voters();
    count(group, planned, -1);
    var next = choose(group, present, planned);
    count(group, next, 1);
    if (!next.equals(plan.topology().voters().get(group))) {
      addMove(group, next);
    }
  }

  /// Chooses the nodes that should vote in a group, and records the reason for a move or a wait.
  ///
  /// @param present the voters of the confirmed era
  private NavigableSet<Long> choose(
      int group, NavigableSet<Long> present, NavigableSet<Long> planned) {
    var next = new TreeSet<>(present);
    next.removeIf(this::shouldGo);
    int wanted = wantedVoters(group, next.size());
    if (next.size() == present.size() && next.size() == wanted) {
      return withoutRepair(group, present, planned);
    } else if (!hasQuorum(group, view.down)) {
      reasons.put(group, Reason.of(Kind.NO_QUORUM));
      return hasQuorum(group, view.dead) ? planned : present;
    }

    while (next.size() > wanted) {
      next.remove(next.stream().max(byDispensability(group, next, planned)).orElseThrow());
    }
    while (next.size() < wanted && addBest(group, next, planned)) {
      // The loop body is empty, because `addBest` adds the voter.
    }
    boolean isShort = next.size() < wanted;
    // If too few other nodes can take over, voters that should be replaced keep their vote. Only a
    // voter whose node leaves the cluster is dropped without a substitute.
    present.stream()
        .filter(node -> plan.isMember(node) && !next.contains(node))
        .sorted(Comparator.comparing(view.down::contains))
        .filter(node -> next.size() < wanted)
        .forEachOrdered(next::add);

    if (!next.isEmpty() && !next.equals(present)) {
      reasons.put(group, whyRepaired(present, next));
      return next;
    }
    var obstacle = isShort ? obstacle(group, present) : null;
    if (obstacle != null) {
      reasons.put(group, obstacle);
    }
    return present;
  }

  /// Chooses the voters of a group that needs no repair. A move that improves the group continues
  /// as long as it is still an improvement.
  private NavigableSet<Long> withoutRepair(
      int group, NavigableSet<Long> present, NavigableSet<Long> planned) {
    if (planned.equals(present)) {
      present.stream()
          .filter(view.dead::contains)
          .findFirst()
          .ifPresent(node ->
              reasons.put(
                  group,
                  hasQuorum(group, view.down)
                      ? new Reason(Kind.PARTITION, node)
                      : Reason.of(Kind.NO_QUORUM)));
      return present;
    } else if (isOnItsWayBack(group, present, planned)) {
      reasons.put(group, Reason.of(Kind.TAKEN_BACK));
      return planned;
    }
    var leaving = without(present, planned);
    var coming = without(planned, present);
    boolean isPossible =
        leaving.size() == 1 && coming.size() == 1 && mayContinue(group, coming.first());
    var reason =
        isPossible ? balance.reasonToGoOn(group, present, leaving.first(), coming.first()) : null;
    reasons.put(group, reason == null ? Reason.of(Kind.TAKEN_BACK) : reason);
    return reason == null ? present : planned;
  }

  /// Whether the placer has reverted a move of the group, and the group can still return to its
  /// former voters.
  private boolean isOnItsWayBack(int group, Set<Long> present, Set<Long> planned) {
    return view.takenBack.contains(group)
        && planned.size() == wantedVoters(group, planned.size())
        && without(planned, present).stream()
            .allMatch(node -> mayContinue(group, node) && !view.down.contains(node));
  }

  private static NavigableSet<Long> without(Set<Long> nodes, Set<Long> others) {
    var left = new TreeSet<>(nodes);
    left.removeAll(others);
    return left;
  }

  private boolean shouldGo(long node) {
    return !plan.isMember(node)
        || plan.topology().drained().contains(node)
        || isDead(node)
        || isFull(node);
  }

  private boolean isFull(long node) {
    return view.full.contains(node);
  }

  private boolean isDead(long node) {
    return view.dead.contains(node) && !mayBePartition;
  }

  private boolean hasQuorum(int group, Set<Long> missing) {
    return Quorum.ofElectedTerms(plan.of(group).confirmed())
        .suffices(voter -> !missing.contains(voter.node()));
  }

  /// Returns the number of voters that a group should have.
  ///
  /// @param staying the number of present voters that need not be moved away
  private int wantedVoters(int group, int staying) {
    int own = view.directory.replicasOf(group);
    if (group != ClusterPlan.DEFAULT_GROUP) {
      return own;
    }
    return Math.min(
        own > 0 ? own : Math.max(DEFAULT_VOTERS, staying),
        Math.max(ClusterPlan.MIN_DEFAULT_VOTERS, plan.undrainedVoters().size()));
  }

  private Comparator<Long> byDispensability(int group, Set<Long> voters, Set<Long> planned) {
    var zoning = view.directory.zoningOf(group);
    return Comparator.<Long, Boolean>comparing(view.down::contains)
        .thenComparing(node -> !planned.contains(node))
        .thenComparingInt(
            node -> -loads.fitOf(node, without(voters, new TreeSet<>(List.of(node))), zoning))
        .thenComparing(loads.byCrowding(voters));
  }

  /// Adds the best further voter, and returns whether there was one. It prefers a node that may be
  /// copying the group already.
  private boolean addBest(int group, Set<Long> voters, Set<Long> planned) {
    var best =
        planned.stream()
            .filter(node -> !voters.contains(node) && mayContinue(group, node))
            .findFirst()
            .or(() ->
                loads.best(
                    voters,
                    view.directory.zoningOf(group),
                    node ->
                        admits(group, node)
                            && !isFull(node)
                            && !voters.contains(node)
                            && disks.fits(group, node)));
    best.ifPresent(voters::add);
    return best.isPresent();
  }

  /// Whether a node that is being given a replica of a group should still get it. The node's disk
  /// figures already include a part of the copy, so only the node itself knows whether the rest
  /// fits.
  private boolean mayContinue(int group, long node) {
    return plan.undrainedVoters().contains(node)
        && admits(group, node)
        && !isDead(node)
        && !isFull(node)
        && !disks.hasRefused(group, node);
  }

  private boolean admits(int group, long node) {
    return loads.admits(group, view.directory.zoningOf(group), node);
  }

  private Reason whyRepaired(Set<Long> present, Set<Long> next) {
    for (long node : without(present, next)) {
      if (!plan.isMember(node)) {
        return new Reason(Kind.LEAVING, node);
      } else if (isFull(node)) {
        return new Reason(Kind.FULL, node);
      } else if (shouldGo(node)) {
        return new Reason(isDead(node) ? Kind.DEAD : Kind.DRAINED, node);
      }
    }
    return Reason.of(Kind.REPLICAS);
  }

  /// Returns the reason why no further voter can be added to a group; null if the group's zones
  /// simply have too few nodes.
  private @Nullable Reason obstacle(int group, Set<Long> present) {
    Predicate<Long> isUnused = node -> admits(group, node) && !present.contains(node);
    if (loads.eligible().stream().anyMatch(isUnused) || present.stream().anyMatch(this::isFull)) {
      return Reason.of(Kind.NO_ROOM);
    }
    boolean isComplete =
        plan.undrainedVoters().stream().noneMatch(isUnused)
            && present.stream().noneMatch(this::shouldGo);
    return isComplete ? null : Reason.of(Kind.NO_NODE);
  }

  // The methods below improve the balance of groups that need no repair.

  private void improve(boolean balancesSpace) {
    var resting = new TreeSet<Integer>();
    int underWay = 0;
    for (int group : plan.topology().voters().keySet()) {
      if (moves.containsKey(group) || !plan.isReached(group)) {
        underWay++;
      } else if (plannedOf(group).stream().allMatch(loads::isEligible)) {
        resting.add(group);
      }
    }

    var largestFirst =
        resting.stream().sorted(Comparator.comparingLong(disks::sizeOf).reversed()).toList();
    for (var kind :
        balancesSpace
            ? List.of(Kind.OWN_ZONES, Kind.ZONES, Kind.SPACE, Kind.COUNT)
            : List.of(Kind.OWN_ZONES, Kind.ZONES, Kind.COUNT)) {
      for (int group : kind == Kind.SPACE ? largestFirst : resting) {
        if (underWay < MAX_UNDER_WAY && !moves.containsKey(group) && improve(group, kind)) {
          underWay++;
        }
      }
    }
  }

  /// Plans a move of the given kind for one replica of a group, if [Balance] finds one.
  ///
  /// @return whether a replica moves
  private boolean improve(int group, Kind kind) {
    var voters = plannedOf(group);
    count(group, voters, -1);
    var swap = balance.find(kind, group, voters);
    var next = new TreeSet<>(voters);
    swap.ifPresent(found -> {
      next.remove(found.from());
      next.add(found.to());
      addMove(group, next);
      boolean isAboutNode = kind == Kind.SPACE || kind == Kind.COUNT;
      reasons.put(group, new Reason(kind, isAboutNode ? found.from() : 0));
    });
    count(group, next, 1);
    return swap.isPresent();
  }

  /// Adds the voters of a group to the planned loads and disk sizes of their nodes, or removes
  /// them. The voters of `default` do not count in the loads.
  ///
  /// @param sign 1 to add, and -1 to remove
  private void count(int group, Set<Long> voters, int sign) {
    disks.count(group, voters, sign);
    if (group != ClusterPlan.DEFAULT_GROUP) {
      voters.forEach(node -> loads.change(node, sign));
    }
  }

  private void addMove(int group, NavigableSet<Long> next) {
    var planned = plan.topology().voters().getOrDefault(group, next);
    moves.put(group, new PlanChange.Move(group, planned, next));
  }
}
