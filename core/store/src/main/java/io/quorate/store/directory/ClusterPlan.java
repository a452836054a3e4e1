package io.quorate.store.directory;

import static java.util.Objects.requireNonNull;

import io.quorate.base.Codec;
import io.quorate.consensus.Era;
import io.quorate.store.command.GroupDirectory;
import io.quorate.store.command.GroupEntry;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The members, protocols and options that a cluster should have, and how far each group has come.
/// Immutable.
///
/// @param seats by the id of the node
/// @param removed the ids of removed nodes, which never return
/// @param groups by number, with `default`
public record ClusterPlan(
    SortedMap<Long, Seat> seats, NavigableSet<Long> removed, SortedMap<Integer, GroupPlan> groups) {
  /// The number of the group that holds the directory.
  public static final int DEFAULT_GROUP = 1;

  /// The plan of a cluster that was never changed. All its groups are in their first eras.
  public static final ClusterPlan NONE =
      new ClusterPlan(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());

  public ClusterPlan {
    seats = Collections.unmodifiableSortedMap(new TreeMap<>(seats));
    removed = Collections.unmodifiableNavigableSet(new TreeSet<>(removed));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  /// The plan that a cluster has met before its first change.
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
    return new ClusterPlan(seats, new TreeSet<>(), groups);
  }

  public boolean hasBegun() {
    return !groups.isEmpty();
  }

  /// The plan of a group that exists, after [#hasBegun].
  public GroupPlan of(int group) {
    return requireNonNull(groups.get(group));
  }

  /// The confirmed era of a group, also before the plan has begun.
  public Era confirmed(GroupEntry entry) {
    var its = groups.get(entry.number());
    return its == null ? entry.firstEra() : its.confirmed();
  }

  /// Returns a directory in which each group has its confirmed era in place of the first. A
  /// restored group begins with the protocol and the options of that era.
  public GroupDirectory withConfirmedEras(GroupDirectory directory) {
    return directory.withEntries(
        directory.groups().stream()
            .map(entry -> new GroupEntry(entry.number(), entry.name(), confirmed(entry)))
            .toList());
  }

  /// The nodes whose seats pass a test.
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

  /// Where a group should have its replicas. A leaving node stays a learner of `default` while
  /// another group names it, because it needs the directory.
  public Placement placement(int group) {
    var learners = nodes(seat -> seat.isMember() && seat.isLearner());
    if (group == DEFAULT_GROUP) {
      for (long node : nodes(Seat::isLeaving)) {
        if (isInDefault(node) && isInOtherGroup(node)) {
          learners.add(node);
        }
      }
    }
    return new Placement(nodes(Seat::isVoter), learners);
  }

  private boolean isInDefault(long node) {
    return of(DEFAULT_GROUP).confirmed().memberOn(node) != null;
  }

  private boolean isInOtherGroup(long node) {
    return groups.tailMap(DEFAULT_GROUP + 1).values().stream()
        .anyMatch(each -> each.confirmed().memberOn(node) != null);
  }

  /// Whether the confirmed era of a group has its target and its placement.
  public boolean isReached(int group) {
    var its = of(group);
    return its.target().isMetBy(its.confirmed())
        && Placement.of(its.confirmed()).equals(placement(group));
  }

  /// Whether the confirmed eras of all groups name a node, as a voter unless it is a learner.
  public boolean hasItsRole(long node) {
    var seat = seats.get(node);
    return seat != null
        && groups.values().stream()
            .map(GroupPlan::confirmed)
            .allMatch(era -> seat.isLearner() ? era.memberOn(node) != null : era.hasVoterOn(node));
  }

  /// The leaving nodes that no confirmed era names. It must not name them even as learners, whom an
  /// open stop-sign may promote.
  NavigableSet<Long> finishedLeaving() {
    var finished = nodes(Seat::isLeaving);
    finished.removeIf(node -> isInDefault(node) || isInOtherGroup(node));
    return finished;
  }

  ClusterPlan with(long node, Seat seat) {
    var changed = new TreeMap<>(seats);
    changed.put(node, seat);
    return new ClusterPlan(changed, removed, groups);
  }

  ClusterPlan withRemoved(long node) {
    var left = new TreeMap<>(seats);
    left.remove(node);
    var gone = new TreeSet<>(removed);
    gone.add(node);
    return new ClusterPlan(left, gone, groups);
  }

  ClusterPlan withGroups(Consumer<SortedMap<Integer, GroupPlan>> change) {
    var changed = new TreeMap<>(groups);
    change.accept(changed);
    return new ClusterPlan(seats, removed, changed);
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
            out.varint(plan.groups.size());
            plan.groups.forEach((number, group) -> {
              out.u32(number);
              Target.CODEC.write(group.target(), out);
              Era.CODEC.write(group.confirmed(), out);
            });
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
            for (int left = in.size(Integer.BYTES); left > 0; left--) {
              groups.put(in.u32(), new GroupPlan(Target.CODEC.read(in), Era.CODEC.read(in)));
            }
            return new ClusterPlan(seats, removed, groups);
          });
}
