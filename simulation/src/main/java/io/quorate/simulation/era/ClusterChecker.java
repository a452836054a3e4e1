package io.quorate.simulation.era;

import static io.quorate.simulation.checks.ViolationException.check;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Era;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.simulation.checks.Checker;
import io.quorate.simulation.checks.Coverage;
import io.quorate.simulation.checks.JournalFrames;
import io.quorate.simulation.checks.PeerFrames;
import io.quorate.simulation.consensus.ConsensusChecker;
import io.quorate.simulation.paxos.PaxosChecker;
import io.quorate.simulation.raft.RaftChecker;
import io.quorate.simulation.zab.ZabChecker;
import io.quorate.store.cluster.directory.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks all groups of a cluster through all their eras, and the invariants that span several
/// groups when nodes join and leave.
public final class ClusterChecker implements Checker {
  /// A term and the era that it belongs to.
  public record Term(long era, long number) {}

  private final Coverage coverage = new Coverage();
  private final Map<Integer, GroupChecker> groups = new TreeMap<>();
  private final Set<Long> lost = new TreeSet<>();

  /// The nodes that a command may have taken out of the cluster.
  private final Set<Long> released = new TreeSet<>();

  private final Set<Long> removed = new TreeSet<>();

  /// The latest cluster plan that each node holds, in a cluster that uses placement.
  private final Map<Long, ClusterPlan> plans = new TreeMap<>();

  /// The nodes whose replicas may leave their groups for lack of space.
  private LongPredicate mayRejoin = _ -> false;

  /// Returns whether the cluster may consider any node dead by now.
  private BooleanSupplier mayAnyBeDead = () -> true;

  /// The lowest number of a group that may be deleted.
  private int firstDeletable = Integer.MAX_VALUE;

  @Override
  public Checker ofGroup(int number) {
    return group(number);
  }

  private GroupChecker group(int number) {
    return groups.computeIfAbsent(number, each -> new GroupChecker(each, this, coverage));
  }

  ConsensusChecker<?> checkerOf(Era era) {
    ConsensusChecker<?> checker =
        switch (era.protocol()) {
          case "raft" -> new RaftChecker();
          case "paxos" -> new PaxosChecker();
          case "zab" -> new ZabChecker();
          default -> throw new IllegalArgumentException("no checks for " + era.protocol());
        };
    checker.begin(era, lost);
    return checker;
  }

  /// Returns the groups that have started, and that no command may have deleted.
  private List<GroupChecker> lasting() {
    return groups.values().stream()
        .filter(group -> group.number() < firstDeletable && !group.eras().isEmpty())
        .toList();
  }

  // The methods below tell the checker what the operator does.

  /// Tells the checker that, from now on, a command may delete groups with this number or a higher
  /// one.
  public void allowDeletions(int from) {
    firstDeletable = from;
  }

  public void expectDeadNodesOnlyIf(BooleanSupplier isPossible) {
    mayAnyBeDead = isPossible;
  }

  /// Tells the checker that only the replicas on these nodes may leave their groups for lack of
  /// space. That never applies to the group `default`.
  public void expectRejoinsOnlyOf(LongPredicate nodes) {
    mayRejoin = nodes;
  }

  /// Tells the checker that a command to remove this node may take effect from now on.
  public void allowRemoval(long node) {
    released.add(node);
  }

  /// Whether a command may have taken a node out of the cluster, or its data are lost.
  public boolean isReleased(long node) {
    return released.contains(node);
  }

  /// Called when the cluster has reported a node as removed, so that its disk may be wiped. The
  /// node must not be a voter of any group (N1). An era that was proposed earlier may still add it
  /// as a learner, which does no harm, because nothing waits for a learner.
  public void onRemoved(long node) {
    removed.add(node);
    lasting().forEach(group -> checkUnneeded(group, node, Era::voters, "N1", "is removed"));
  }

  // The methods below receive the events of the simulated world.

  @Override
  public void onDurable(long node, Bytes frame) {
    JournalFrames.forEach(
        frame,
        (number, type, content) -> {
          if (number >= Node.DEFAULT_GROUP) {
            group(number).onDurableItem(node, type, content);
          }
        });
  }

  @Override
  public void onCrash(long node) {
    groups.values().forEach(group -> group.onCrash(node));
  }

  @Override
  public void onDataLost(long node) {
    if (groups.values().stream().allMatch(group -> group.eras().isEmpty())) {
      return; // no group has started yet, so the lost disk held nothing that matters
    }
    lost.add(node);
    released.add(node);
    groups.values().forEach(group -> group.onDataLost(node));
  }

  @Override
  public void onSent(long from, long to, Bytes frame) {
    PeerFrames.forEach(
        to,
        frame,
        new PeerFrames.Visitor() {
          @Override
          public void onProtocolMessage(int number, long era, ReplicaId receiver, Bytes message)
              throws MalformedException {
            group(number).onProtocolMessage(from, era, receiver, message);
          }

          @Override
          public void onBarrierRequest(int number, long barrier) {
            group(number).onBarrierRequest(from, barrier);
          }

          @Override
          public void onCallSegment() {
            coverage.record("segment of a forwarded call");
          }
        });
  }

  @Override
  public void onTurn(long node, long trueTime, Group<?> group, Supplier<OptionalLong> digest) {
    group(group.number()).onTurn(node, trueTime, group, digest);
  }

  @Override
  // Comparing the plans by identity is enough, because a store creates a new plan object for each
  // change.
  @SuppressWarnings("ReferenceEquality")
  public void onPlan(long node, ClusterPlan plan) {
    if (plans.put(node, plan) != plan) {
      plan.groups()
          .forEach((number, ofGroup) ->
              group(number).onPlanned(ofGroup.confirmed(), plan.placement(number).voters()));
    }
  }

  // The methods below receive the events that the checkers of the groups report.

  /// Checks a group's new era, when the group has begun or has decided a stop-sign.
  void onEra(GroupChecker group, @Nullable Era before, Era era) {
    for (var voter : era.voters()) {
      check(
          !removed.contains(voter.node()) || group.number() >= firstDeletable,
          "N1",
          "the removed node %x is a voter in era %d of group %d",
          voter.node(),
          era.number(),
          group.number());
    }
    if (before == null) {
      return;
    }
    checkSuccession(group, before, era);
    checkRedundancy(group, before, era);
    if (group.number() == Node.DEFAULT_GROUP) {
      before.members().stream()
          .filter(id -> !era.isMember(id))
          .forEach(this::checkNoVoterElsewhere);
    }
    if (!era.protocol().equals(before.protocol())) {
      coverage.record("switch from %s to %s".formatted(before.protocol(), era.protocol()));
    } else if (!era.options().equals(before.options())) {
      coverage.record("options changed");
    }
    if (era.voters().size() != before.voters().size()) {
      coverage.record(
          "voters from %s to %s".formatted(before.voters().size(), era.voters().size()));
    }
  }

  /// Checks that each new voter was a learner before, and that only a command or the placer takes a
  /// vote away (N3).
  private void checkSuccession(GroupChecker checked, Era before, Era era) {
    int group = checked.number();
    for (var voter : era.voters()) {
      check(
          before.isMember(voter),
          "N3",
          "%s votes in era %d of group %d without having been a learner",
          voter,
          era.number(),
          group);
    }
    for (var voter : before.voters()) {
      check(
          era.voters().contains(voter)
              || mayLeave(group, voter)
              || checked.isDisplaced(before, voter),
          "N3",
          "era %d of group %d drops the voter %s, which no command has taken out",
          era.number(),
          group,
          voter);
    }
  }

  private boolean mayLeave(int group, ReplicaId voter) {
    return released.contains(voter.node())
        || (group != Node.DEFAULT_GROUP && mayRejoin.test(voter.node()));
  }

  /// Checks that a group keeps its number of voters, as far as the cluster plan still wants that
  /// many (F3). A voter may lose its vote before its replacement has one only if it is dead or
  /// removed, or if its disk cannot hold a snapshot of the group.
  private void checkRedundancy(GroupChecker checked, Era before, Era era) {
    int needed = Math.min(before.voters().size(), checked.fewestPlannedVoters(before));
    long excused =
        before.voters().stream()
            .filter(voter -> !era.voters().contains(voter) && mayLeave(checked.number(), voter))
            .count();
    check(
        mayAnyBeDead.getAsBoolean() || era.voters().size() + excused >= needed,
        "F3",
        "era %d of group %d has the voters %s after %s",
        era.number(),
        checked.number(),
        era.voters(),
        before.voters());
  }

  /// A voter of any group must stay a member of `default`, from which it receives the directory
  /// (N4).
  private void checkNoVoterElsewhere(ReplicaId dropped) {
    for (var group : lasting()) {
      check(
          lost.contains(dropped.node())
              || !CheckedEra.names(group.eras().getLast().era.voters(), dropped.node()),
          "N4",
          "node %x leaves the group default, but still votes in group %d",
          dropped.node(),
          group.number());
    }
  }

  /// Checks that a node deletes its replica only when that replica is no longer a member (N2).
  ///
  /// @param addedIn the era that added the replica; 0 if that is not known
  void onDeleted(GroupChecker group, long node, long addedIn) {
    coverage.record("replica deleted");
    if (group.number() < firstDeletable) {
      // Members that a later era than `addedIn` has added are ignored, because the node may have
      // joined the group again with a new replica.
      Function<Era, List<ReplicaId>> needed =
          era -> era.members().stream().filter(id -> addedIn == 0 || id.era() <= addedIn).toList();
      checkUnneeded(group, node, needed, "N2", "deletes its replica");
    }
  }

  /// A node must keep the entries of earlier eras until an era without that node has decided an
  /// entry (E4).
  private static void checkUnneeded(
      GroupChecker group,
      long node,
      Function<Era, List<ReplicaId>> needed,
      String invariant,
      String what) {
    var eras = group.eras();
    var newest = eras.getLast();
    check(
        !CheckedEra.names(needed.apply(newest.era), node),
        invariant,
        "node %x %s, but is a member in era %d of group %d",
        node,
        what,
        newest.era.number(),
        group.number());
    check(
        newest.hasDecided()
            || eras.size() == 1
            || !CheckedEra.names(needed.apply(eras.get(eras.size() - 2).era), node),
        "E4",
        "node %x %s before era %d of group %d has decided an entry",
        node,
        what,
        newest.era.number(),
        group.number());
  }

  // The methods below return what the checker knows about the cluster.

  /// Returns the eras that need a quorum now or may need one. These are the newest era of each
  /// group, the eras that stop-signs propose, and the era before the newest, until the newest has
  /// decided an entry.
  public List<Era> neededEras() {
    var needed = new ArrayList<Era>();
    for (var group : groups.values()) {
      var eras = group.eras();
      if (!eras.isEmpty()) {
        needed.add(eras.getLast().era);
        needed.addAll(eras.getLast().proposed);
        if (eras.size() > 1 && !eras.getLast().hasDecided()) {
          needed.add(eras.get(eras.size() - 2).era);
        }
      }
    }
    return needed;
  }

  /// The newest era of a group that has begun.
  public Era era(int group) {
    return group(group).eras().getLast().era;
  }

  /// Whether the newest era of a group names a node.
  public boolean isMember(int group, long node) {
    var eras = group(group).eras();
    return !eras.isEmpty() && eras.getLast().names(node);
  }

  /// Returns the highest term in the newest era of each group, with the number of that era. Groups
  /// that a command may have deleted are left out.
  public Map<Integer, Term> highestTerms() {
    var terms = new TreeMap<Integer, Term>();
    for (var group : lasting()) {
      var newest = group.eras().getLast();
      terms.put(group.number(), new Term(newest.era.number(), newest.checker.highestTerm()));
    }
    return terms;
  }

  private Stream<CheckedEra> allEras() {
    return groups.values().stream().flatMap(group -> group.eras().stream());
  }

  /// The number of terms with a leader, in all groups.
  public int leaderships() {
    return allEras().mapToInt(era -> era.checker.leaderships()).sum();
  }

  /// The number of decided entries, in all groups.
  public long decided() {
    return allEras().mapToLong(era -> era.last() - era.era.base()).sum();
  }

  /// Returns how often each situation that the tests want to cover has occurred, summed over all
  /// eras.
  public Map<String, Integer> coverage() {
    var all = new TreeMap<>(coverage.counts());
    allEras()
        .forEach(era ->
            era.checker.coverage().counts().forEach((what, n) -> all.merge(what, n, Integer::sum)));
    return all;
  }
}
