package io.quorate.store.cluster.directory;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Codec;
import io.quorate.consensus.Era;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/// The members, protocols and options that a cluster should have, and the era that each group has
/// reached on the way there. Immutable.
///
/// @param seats by the id of the node
/// @param removed the ids of removed nodes, which never return
/// @param groups the plan of each group by its number, including `default`
public record ClusterPlan(
    SortedMap<Long, Seat> seats,
    NavigableSet<Long> removed,
    SortedMap<Integer, GroupPlan> groups,
    Topology topology) {
  /// The number of the group that holds the directory.
  public static final int DEFAULT_GROUP = 1;

  /// The number of voters that draining must leave in the group `default`, unless that group asks
  /// for fewer replicas. A drained node keeps its vote in `default` if fewer voters would remain
  /// without it.
  public static final int MIN_DEFAULT_VOTERS = 3;

  /// A group number that no real group has. In the encoding, it introduces the topology, which
  /// follows the groups.
  private static final int TOPOLOGY = 0;

  /// A group number that no real group has. In the encoding, it introduces the topology's learners,
  /// which follow the topology if there are any.
  private static final int LEARNERS = -1;

  /// The plan of a cluster that was never changed. All its groups are in their first eras.
  public static final ClusterPlan NONE =
      new ClusterPlan(new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), Topology.NONE);

  public ClusterPlan {
    seats = Collections.unmodifiableSortedMap(new TreeMap<>(seats));
    removed = Collections.unmodifiableNavigableSet(new TreeSet<>(removed));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  /// The initial plan. It describes the cluster as it is before its first change.
  public static ClusterPlan first(Era ofDefault, GroupDirectory others) {
    var seats = new TreeMap<Long, Seat>();
    for (var member : ofDefault.members()) {
      seats.put(member.node(), new Seat(ofDefault.learners().contains(member), true, false, ""));
    }
    var groups = new TreeMap<Integer, GroupPlan>();
    groups.put(DEFAULT_GROUP, GroupPlan.of(ofDefault));
    others
        .withReplicas()
        .forEach(entry -> groups.put(entry.number(), GroupPlan.of(entry.firstEra())));
    return new ClusterPlan(seats, new TreeSet<>(), groups, Topology.NONE).placing(others);
  }

  public boolean hasBegun() {
    return !groups.isEmpty();
  }

  /// The plan of a group. The group must exist, and [#hasBegun] must be true.
  public GroupPlan of(int group) {
    return requireNonNull(groups.get(group));
  }

  /// Returns the confirmed era of a group. If the plan does not list the group, as before the
  /// cluster's first change, returns the group's first era.
  public Era confirmed(GroupEntry entry) {
    var groupPlan = groups.get(entry.number());
    return groupPlan == null ? entry.firstEra() : groupPlan.confirmed();
  }

  /// Returns a directory in which each group has its confirmed era in place of its first era. A
  /// restored group then begins with the protocol and the options of the confirmed era.
  public GroupDirectory withConfirmedEras(GroupDirectory directory) {
    return directory.withEntries(
        directory.groups().stream()
            .map(entry -> new GroupEntry(entry.number(), entry.name(), confirmed(entry)))
            .toList());
  }

  /// Returns the nodes whose [Seat], which is their role in the cluster, passes a test.
  public NavigableSet<Long> nodes(Predicate<Seat> test) {
    var nodes = new TreeSet<Long>();
    seats.forEach((node, seat) -> {
      if (test.test(seat)) {
        nodes.add(node);
      }
    });
    return nodes;
  }

  /// Whether a node has joined, and is neither leaving nor removed.
  public boolean isMember(long node) {
    var seat = seats.get(node);
    return seat != null && seat.isMember();
  }

  /// Whether a group is placed, which means that the plan lists its voters. The other groups have
  /// the same voters as `default`.
  public boolean isPlaced(int group) {
    return topology.voters().containsKey(group);
  }

  /// Where a group should have its replicas. Each member has a replica of `default`. A leaving node
  /// stays a learner of `default` while it is in another group's confirmed era, because it needs
  /// the directory.
  public Placement placement(int group) {
    var voters = voters(isPlaced(group) ? group : DEFAULT_GROUP);
    if (group != DEFAULT_GROUP && isPlaced(group)) {
      return new Placement(voters, topology.learners().getOrDefault(group, new TreeSet<>()));
    }
    var learners = nodes(seat -> seat.isMember() && (seat.isLearner() || group == DEFAULT_GROUP));
    if (group == DEFAULT_GROUP) {
      for (long node : nodes(Seat::isLeaving)) {
        if (isInDefault(node) && isInOtherGroup(node)) {
          learners.add(node);
        }
      }
    } else {
      learners.removeAll(topology.drained());
    }
    learners.removeAll(voters);
    return new Placement(voters, learners);
  }

  /// Returns a function that gives the [#placement] of any group, for a pass over many groups. The
  /// placement that all unplaced groups share is computed only once.
  public IntFunction<Placement> placements() {
    var shared = placement(Integer.MAX_VALUE);
    return group -> group == DEFAULT_GROUP || isPlaced(group) ? placement(group) : shared;
  }

  /// Whether the zones that a group names for its voters allow `node` to become a voter. `default`
  /// admits any node, because every node has a replica of `default` anyway.
  public boolean admitsVoter(int group, Zoning zoning, long node) {
    return group == DEFAULT_GROUP || zoning.admitsVoterIn(topology.zoneOf(node));
  }

  /// The nodes on which a group should have its voters. A leaving node keeps its vote until the
  /// placer has chosen a substitute, so that its removal does not lower the redundancy.
  private NavigableSet<Long> voters(int group) {
    var planned = topology.voters().get(group);
    if (planned == null) {
      return nodes(Seat::isVoter);
    }
    var confirmed = of(group).confirmed();
    var voters = new TreeSet<>(planned);
    voters.removeIf(node -> !isMember(node) && !confirmed.hasVoterOn(node));
    return voters.isEmpty() ? Placement.of(confirmed).voters() : voters;
  }

  /// Returns a plan that, if placement is in use, lists the voters of `default` and of exactly
  /// those other groups that ask for their own number of replicas. A newly listed group begins with
  /// its present voters, so no replica moves before the placer has chosen the group's nodes.
  public ClusterPlan placing(GroupDirectory directory) {
    if (!hasBegun()
        || !(topology.isInUse() || directory.asksForPlacement() || !topology.drained().isEmpty())) {
      return this;
    }
    var placed =
        with(
            topology.withVoters(all -> {
              all.putIfAbsent(DEFAULT_GROUP, voters(DEFAULT_GROUP));
              all.keySet()
                  .removeIf(group -> group != DEFAULT_GROUP && directory.replicasOf(group) == 0);
              groups.forEach((group, groupPlan) -> {
                if (directory.replicasOf(group) > 0) {
                  all.computeIfAbsent(group, _ -> Placement.of(groupPlan.confirmed()).voters());
                }
              });
            }));
    var learners = new TreeMap<Integer, NavigableSet<Long>>();
    for (int group : placed.topology.voters().tailMap(DEFAULT_GROUP + 1).keySet()) {
      for (var zone : directory.zoningOf(group).learners()) {
        placed
            .learnerIn(zone, group)
            .ifPresent(node -> learners.computeIfAbsent(group, _ -> new TreeSet<>()).add(node));
      }
    }
    return placed.with(placed.topology.withLearners(learners));
  }

  /// Chooses the node for a group's learner in a zone; empty if the zone has a voter of the group,
  /// or no eligible node. A node that already has a replica keeps it. Otherwise the groups take the
  /// zone's nodes in turn.
  private Optional<Long> learnerIn(String zone, int group) {
    Predicate<Long> isInZone = node -> topology.zoneOf(node).equals(zone);
    var candidates =
        nodes(Seat::isMember).stream()
            .filter(isInZone.and(node -> !topology.drained().contains(node)))
            .toList();
    if (candidates.isEmpty() || voters(group).stream().anyMatch(isInZone)) {
      return Optional.empty();
    }
    return candidates.stream()
        .filter(node -> of(group).confirmed().memberOn(node) != null)
        .findFirst()
        .or(() -> Optional.of(candidates.get(group % candidates.size())));
  }

  private boolean isInDefault(long node) {
    return of(DEFAULT_GROUP).confirmed().memberOn(node) != null;
  }

  private boolean isInOtherGroup(long node) {
    return groups.tailMap(DEFAULT_GROUP + 1).values().stream()
        .anyMatch(each -> each.confirmed().memberOn(node) != null);
  }

  /// Whether the confirmed era of a group matches the group's target and its planned placement.
  public boolean isReached(int group) {
    var groupPlan = of(group);
    return groupPlan.target().isMetBy(groupPlan.confirmed())
        && Placement.of(groupPlan.confirmed()).equals(placement(group));
  }

  /// The nodes that may have votes: the nodes that have the role voter and are not drained.
  public NavigableSet<Long> undrainedVoters() {
    var nodes = nodes(Seat::isVoter);
    nodes.removeAll(topology.drained());
    return nodes;
  }

  /// Returns the groups that would be left with too few nodes if `node` were drained, each with the
  /// number of nodes that it needs. The result is empty if the node is drained already.
  public SortedMap<Integer, Integer> shortWithout(long node, GroupDirectory directory) {
    var others = undrainedVoters();
    others.remove(node);
    var needs = new TreeMap<Integer, Integer>();
    groups.keySet().forEach(group -> needs.put(group, directory.replicasOf(group)));
    int ofDefault = directory.replicasOf(DEFAULT_GROUP);
    needs.put(
        DEFAULT_GROUP,
        ofDefault == 0 ? MIN_DEFAULT_VOTERS : Math.min(ofDefault, MIN_DEFAULT_VOTERS));
    needs.values().removeIf(needed -> needed <= others.size() || topology.drained().contains(node));
    return needs;
  }

  /// The leaving nodes that are in no confirmed era of any group. A node that is still a learner in
  /// such an era has not finished leaving, because a pending stop-sign may promote it.
  public NavigableSet<Long> finishedLeaving() {
    var finished = nodes(Seat::isLeaving);
    finished.removeIf(node -> isInDefault(node) || isInOtherGroup(node));
    return finished;
  }

  public ClusterPlan with(long node, Seat seat) {
    var changed = new TreeMap<>(seats);
    changed.put(node, seat);
    return new ClusterPlan(changed, removed, groups, topology);
  }

  public ClusterPlan with(Topology changed) {
    return new ClusterPlan(seats, removed, groups, changed);
  }

  public ClusterPlan withRemoved(long node) {
    var left = new TreeMap<>(seats);
    left.remove(node);
    var gone = new TreeSet<>(removed);
    gone.add(node);
    return new ClusterPlan(left, gone, groups, topology.without(node));
  }

  public ClusterPlan withGroups(Consumer<SortedMap<Integer, GroupPlan>> change) {
    var changed = new TreeMap<>(groups);
    change.accept(changed);
    return new ClusterPlan(seats, removed, changed, topology);
  }

  public static final Codec<ClusterPlan> CODEC =
      Codec.of(
          (plan, out) -> {
            out.varint(plan.seats.size());
            plan.seats.forEach((node, seat) -> {
              out.u64(node);
              Seat.CODEC.write(seat, out);
            });
            out.varint(plan.removed.size());
            plan.removed.forEach(out::u64);
            boolean hasTopology = !plan.topology.equals(Topology.NONE);
            boolean hasLearners = !plan.topology.learners().isEmpty();
            out.varint(plan.groups.size() + (hasTopology ? 1 : 0) + (hasLearners ? 1 : 0));
            plan.groups.forEach((number, group) -> {
              out.u32(number);
              Target.CODEC.write(group.target(), out);
              Era.CODEC.write(group.confirmed(), out);
            });
            if (hasTopology) {
              out.u32(TOPOLOGY);
              Topology.CODEC.write(plan.topology, out);
            }
            if (hasLearners) {
              out.u32(LEARNERS);
              Topology.NODES_BY_GROUP.write(plan.topology.learners(), out);
            }
          },
          in -> {
            var seats = new TreeMap<Long, Seat>();
            for (int left = in.size(Long.BYTES); left > 0; left--) {
              seats.put(in.u64(), Seat.CODEC.read(in));
            }
            var removed = new TreeSet<Long>();
            for (int left = in.size(Long.BYTES); left > 0; left--) {
              removed.add(in.u64());
            }
            var groups = new TreeMap<Integer, GroupPlan>();
            var topology = Topology.NONE;
            for (int left = in.size(Integer.BYTES); left > 0; left--) {
              int number = in.u32();
              if (number == TOPOLOGY) {
                topology = Topology.CODEC.read(in);
              } else if (number == LEARNERS) {
                topology = topology.withLearners(Topology.NODES_BY_GROUP.read(in));
              } else {
                groups.put(number, new GroupPlan(Target.CODEC.read(in), Era.CODEC.read(in)));
              }
            }
            return new ClusterPlan(seats, removed, groups, topology);
          });
}
