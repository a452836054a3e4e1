package io.quorate.node;

import io.quorate.consensus.ElectionEvent;
import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.HandOvers.Reason;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.DiskRoom;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides how each group continues while some of its members have a full disk.
///
/// Only a leader knows which voters are *in step*, that is, answer and lack few entries. So each
/// leader gives a *verdict* on its group, and repeats it to all nodes:
///
/// - If the voters that have room and are in step can elect and decide, the group *spares* its full
///   members. They stop following, and the group keeps growing. A full leader hands over first.
/// - Otherwise the group *refuses* growth. Its full members follow within their reserve, so that
///   deletes and compactions still have a quorum.
///
/// A verdict expires. So a full voter follows again when the others have lost their quorum. Safety
/// does not depend on any of this, because a replica that stops following only loses messages.
public final class FullDisks {
  /// The number of election timeouts for which a leader's verdict on whether its group may grow
  /// stays valid. That is enough for an election among the voters that have disk space.
  private static final int VALID_TIMEOUTS = 3;

  /// A leader's verdict on whether its group may keep growing while some members have a full disk.
  ///
  /// @param leader the node that has given the verdict
  /// @param spared the nodes with a full disk that may stop following; empty if the group refuses
  ///   growth
  /// @param sizeBytes the size of the leader's replica
  private record GrowthDecision(long leader, long at, Set<Long> spared, long sizeBytes) {}

  private final Node<?> node;
  private final DiskStates disks;
  private final long timeoutNanos;

  /// The unexpired verdicts of the leaders on whether their groups may grow, by the number of the
  /// group.
  private final Map<Integer, GrowthDecision> verdicts = new TreeMap<>();

  /// The groups that this node leads in which, at the last check, too few of the voters with disk
  /// space were responsive and up to date.
  private Set<Integer> doubted = new TreeSet<>();

  /// The nodes that had a full disk at the last check.
  private SortedSet<Long> judged = new TreeSet<>();

  private long judgesAt = Long.MAX_VALUE;
  private long actsAt = Long.MAX_VALUE;

  /// The size of the replica of `default` when this node's disk was found to have become full;
  /// negative while the disk has room.
  private long defaultBytes = -1;

  FullDisks(Node<?> node, DiskStates disks) {
    this.node = node;
    this.disks = disks;
    this.timeoutNanos = node.timing().electionNanos();
  }

  // The methods below answer queries from the rest of the node.

  /// Whether a group may grow, as far as the disks of its members are concerned.
  public boolean allowGrowth(Group<?> group) {
    // Growth is allowed without looking at the quorums while the replica has no state yet. A node
    // that waits to join takes its era from its command-line flags, and that era may have invalid
    // quorums.
    if (!disks.hasFullDisks() || !group.replica().hasBegun()) {
      return true;
    }
    var era = group.replica().era();
    if (era.voters().stream().allMatch(this::hasRoom)) {
      return true;
    }
    var verdict = verdicts.get(group.number());
    return verdict == null
        ? suffice(era, voter -> hasRoom(voter) && node.isReachable(voter.node()))
        : !verdict.spared.isEmpty() && suffice(era, this::hasRoom);
  }

  /// Whether the replica of a group on some node has stopped following.
  public boolean hasStopped(int group, long which) {
    if (group == Node.DEFAULT_GROUP) {
      return disks.isOutOfService(which);
    }
    var verdict = verdicts.get(group);
    return verdict != null && verdict.spared.contains(which) && disks.isFull(which);
  }

  private boolean hasRoom(ReplicaId member) {
    return !disks.isFull(member.node());
  }

  private static boolean suffice(Era era, Predicate<ReplicaId> voters) {
    return Quorum.ofElectedTerms(era).suffices(voters);
  }

  // The methods below run in each turn of the node loop.

  void turn(long now) {
    if (now >= judgesAt || !disks.fullNodes().equals(judged)) {
      judged = disks.fullNodes();
      verdicts.values().removeIf(verdict -> now - verdict.at > VALID_TIMEOUTS * timeoutNanos);
      if (judged.isEmpty()) {
        verdicts.clear();
      } else {
        judge(now);
      }
      judgesAt = judged.isEmpty() ? Long.MAX_VALUE : now + timeoutNanos / 4;
      actsAt = now;
    }
    if (now >= actsAt) {
      actsAt = Long.MAX_VALUE;
      act(now);
    }
  }

  long nextDeadline() {
    return Math.min(judgesAt, actsAt);
  }

  // The methods below run on a group's leader, which decides whether the group may grow without its
  // full members.

  private void judge(long now) {
    var sparing = new TreeMap<Integer, Long>();
    var refusing = new TreeSet<Integer>();
    var doubtedNow = new TreeSet<Integer>();
    for (var group : node.groups()) {
      var era = group.replica().era();
      if (!group.isLeader() || era.members().stream().allMatch(this::hasRoom)) {
        continue;
      }
      if (era.voters().stream().allMatch(this::hasRoom) || suffice(era, inStepWithRoom(group))) {
        sparing.put(group.number(), group.replica().sizeBytes());
      } else if (!suffice(era, this::hasRoom) || isLasting(group.number(), now, doubtedNow)) {
        refusing.add(group.number());
      }
    }
    doubted = doubtedNow;
    if (!sparing.isEmpty() || !refusing.isEmpty()) {
      var message = new GroupMessage.Verdicts(judged, sparing, refusing);
      node.group().sendToOthers(message);
      onVerdicts(node.id(), message);
    }
  }

  /// Returns a test of whether a member has room on its disk, answers the leader, and lacks few
  /// entries. In a sleeping group, it is enough that the member has room and is up, because a
  /// leader sleeps only while all such members hold all entries.
  private Predicate<ReplicaId> inStepWithRoom(Group<?> group) {
    var replica = group.replica();
    if (replica.isAsleep()) {
      return member -> hasRoom(member) && !replica.isDown(member);
    }
    var inStep = replica.membersInStep();
    return member -> hasRoom(member) && inStep.contains(member);
  }

  /// Whether the voters with disk space have been unresponsive or lagging for more than a moment.
  /// They always are for a short time after each election, and when their group wakes up.
  private boolean isLasting(int group, long now, Set<Integer> doubtedNow) {
    doubtedNow.add(group);
    var last = verdicts.get(group);
    return doubted.contains(group)
        && (last == null || last.spared.isEmpty() || now - last.at > timeoutNanos);
  }

  // The methods below run on each node, which receives the leaders' verdicts and makes its replicas
  // stop or resume following.

  void onVerdicts(long leader, GroupMessage.Verdicts message) {
    long now = node.now();
    message
        .sparing()
        .forEach((group, size) ->
            verdicts.put(group, new GrowthDecision(leader, now, message.full(), size)));
    for (int group : message.refusing()) {
      verdicts.put(group, new GrowthDecision(leader, now, Collections.emptySortedSet(), 0));
    }
    actsAt = disks.isFull(node.id()) ? now : actsAt;
  }

  private void act(long now) {
    boolean isFull = disks.isFull(node.id());
    if (!isFull || defaultBytes < 0) {
      defaultBytes = isFull ? node.group().replica().sizeBytes() : -1;
    }
    for (var group : node.groups()) {
      var verdict = verdicts.get(group.number());
      if (isFull && verdict != null && verdict.spared.contains(node.id())) {
        spare(group, verdict, now);
      } else {
        group.replica().follow(true);
      }
    }
  }

  private void spare(Group<?> group, GrowthDecision verdict, long now) {
    var replica = group.replica();
    if (group.isLeader()) {
      handOver(group);
    }
    if (group.isLeader() || isElecting(group)) {
      replica.follow(true);
      // The check is repeated soon, because the group keeps growing as long as this node, whose
      // disk is full, still leads or votes.
      actsAt = now + timeoutNanos / 50;
    } else if (group.number() == Node.DEFAULT_GROUP && needsDirectory()) {
      replica.follow(true);
    } else {
      replica.follow(false);
      var leader = replica.era().memberOn(verdict.leader);
      if (leader != null && verdict.leader != node.id()) {
        replica.onGroupSize(leader, verdict.sizeBytes);
      }
    }
  }

  /// Whether this node has just handed leadership over and knows no new leader yet, so that its
  /// successor may still need its vote.
  private boolean isElecting(Group<?> group) {
    return node.handOvers().isLeavingFullDisk(group)
        && group.replica().isFollowing()
        && group.leadership().leader() == null;
  }

  private void handOver(Group<?> group) {
    if (node.handOvers().isLeavingFullDisk(group)) {
      return;
    }
    node.leaderChoice()
        .successor(group, inStepWithRoom(group))
        .ifPresent(voter ->
            node.handOvers()
                .start(group, voter, Reason.FULL_DISK, new ElectionEvent.DiskFull(voter)));
  }

  /// Whether this node keeps following `default` although its disk is full. Only from `default`
  /// does a node learn that one of its replicas has moved away or should join again empty, and both
  /// events free disk space. The node also needs `default` to serve the groups that cannot go on
  /// without it. So a node with other groups follows `default` for as long as that takes little
  /// space.
  private boolean needsDirectory() {
    var space = disks.space();
    long growth = node.group().replica().sizeBytes() - defaultBytes;
    return node.groups().size() > 1
        && space.hasReserveLeft()
        && (growth < space.grantOf(DiskRoom.Purpose.DIRECTORY)
            || node.groups().stream().anyMatch(Group::wantsToRejoin));
  }
}
