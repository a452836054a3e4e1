package io.quorate.services.placement;

import io.quorate.store.command.GroupDirectory;
import io.quorate.store.directory.ClusterPlan;
import io.quorate.store.directory.PlanChange;
import io.quorate.store.directory.Seat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which nodes should vote in the placed groups.
///
/// Repairs come first: missing and surplus voters, and those on leaving, drained and dead nodes.
/// Then a replica moves if that spreads its group better over the zones, or if two nodes differ by
/// two replicas and the zones get no worse. Each such move lowers a sum of squares, so the moves
/// come to rest.
public final class Placer {
  /// `default` grows to this many voters, unless it has a number of its own.
  public static final int DEFAULT_VOTERS = 7;

  /// No move but a repair begins while this many groups have not reached their plan.
  static final int MAX_UNDER_WAY = 4;

  private final ClusterPlan plan;
  private final GroupDirectory directory;
  private final Set<Long> down;
  private final Set<Long> dead;
  private final NodeLoads loads;
  private final SortedMap<Integer, PlanChange.Move> moves = new TreeMap<>();

  private Placer(ClusterPlan plan, GroupDirectory directory, Set<Long> down, Set<Long> dead) {
    this.plan = plan;
    this.directory = directory;
    this.down = down;
    this.loads = new NodeLoads(plan, node -> !down.contains(node));
    var members = plan.nodes(Seat::isMember);
    boolean mayBePartition = 3 * members.stream().filter(down::contains).count() >= members.size();
    this.dead = mayBePartition ? new TreeSet<>() : dead;
  }

  /// The next moves, at most one for each group.
  ///
  /// @param down the nodes that do not answer
  /// @param dead those of them that have been down for so long that they should be replaced
  public static List<PlanChange.Move> moves(
      ClusterPlan plan, GroupDirectory directory, Set<Long> down, Set<Long> dead) {
    var placer = new Placer(plan, directory, down, dead);
    plan.topology().voters().forEach(placer::repair);
    placer.improve();
    return List.copyOf(placer.moves.values());
  }

  private void repair(int group, NavigableSet<Long> planned) {
    var voters = plan.placement(group).voters();
    var next = new TreeSet<>(voters);
    next.removeIf(this::shouldGo);
    int wanted = wantedVoters(group, next.size());
    while (next.size() > wanted) {
      next.remove(next.stream().max(byDispensability(next)).orElseThrow());
    }
    while (next.size() < wanted && addBest(next)) {
      // Each round has added a voter.
    }
    // Only a leaving voter goes without a substitute.
    voters.stream()
        .filter(node -> plan.isMember(node) && !next.contains(node))
        .filter(node -> next.size() < wanted)
        .forEachOrdered(next::add);
    if (!next.isEmpty() && !next.equals(planned)) {
      move(group, next);
    }
  }

  private boolean shouldGo(long node) {
    return !plan.isMember(node) || plan.topology().drained().contains(node) || dead.contains(node);
  }

  /// @param staying the present voters that need not go
  private int wantedVoters(int group, int staying) {
    int own = directory.replicasOf(group);
    if (group != ClusterPlan.DEFAULT_GROUP) {
      return own;
    }

    return Math.min(
        own > 0 ? own : Math.max(DEFAULT_VOTERS, staying),
        Math.max(ClusterPlan.MIN_DEFAULT_VOTERS, plan.undrainedVoters().size()));
  }

  private Comparator<Long> byDispensability(Set<Long> voters) {
    return Comparator.<Long, Boolean>comparing(down::contains)
        .thenComparing(loads.byCrowding(voters));
  }

  private boolean addBest(Set<Long> voters) {
    var best = loads.best(voters, voters);
    best.ifPresent(voters::add);
    return best.isPresent();
  }

  private void improve() {
    var resting = new ArrayList<Integer>();
    int underWay = 0;
    for (int group : plan.topology().voters().keySet()) {
      if (moves.containsKey(group) || !plan.isReached(group)) {
        underWay++;
      } else if (plan.placement(group).voters().stream().allMatch(loads::isEligible)) {
        resting.add(group);
      }
    }
    for (boolean balances : List.of(false, true)) {
      for (int group : resting) {
        if (underWay < MAX_UNDER_WAY && !moves.containsKey(group) && improve(group, balances)) {
          underWay++;
        }
      }
    }
  }

  /// @param balances whether a better balance suffices, and not only a better spread over zones
  /// @return whether a replica moves
  private boolean improve(int group, boolean balances) {
    var voters = plan.placement(group).voters();
    for (long from : voters.stream().sorted(loads.byCrowding(voters).reversed()).toList()) {
      var next = new TreeSet<>(voters);
      next.remove(from);
      long to = loads.best(next, voters).orElse(from);
      long gain = loads.inZoneOf(from, next) - loads.inZoneOf(to, next);
      boolean isLighter = group != ClusterPlan.DEFAULT_GROUP && loads.of(from) - loads.of(to) >= 2;
      if (gain > 0 || (balances && gain == 0 && isLighter)) {
        next.add(to);
        move(group, next);
        return true;
      }
    }
    return false;
  }

  private void move(int group, NavigableSet<Long> next) {
    if (group != ClusterPlan.DEFAULT_GROUP) {
      plan.placement(group).voters().forEach(node -> loads.change(node, -1));
      next.forEach(node -> loads.change(node, 1));
    }
    var planned = plan.topology().voters().getOrDefault(group, next);
    moves.put(group, new PlanChange.Move(group, planned, next));
  }
}
