package io.quorate.node.distance;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.Proximity;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/// The round trips between all nodes. Everything that depends on distance asks this table.
///
/// Each node measures its own row. It tells the others only while some node is far, so a cluster in
/// one room sends no message for this. An unknown round trip counts as 0.
public final class Distances implements Proximity {
  /// A longer round trip is far: saving it is worth additional messages.
  private static final long FAR_NANOS = 2_000_000;

  /// Above this round trip, small requests do not wait for each other.
  private static final long PIPELINED_NANOS = 1_000_000;

  /// Small requests in one round trip: the longer it is, the further apart they are sent.
  private static final int MAX_PER_ROUND_TRIP = 32;

  /// The pauses of a busy host stay below this.
  private static final long NOISE_NANOS = 20_000_000;

  /// A row is sent this often, and is forgotten after four times as long.
  private static final long REPORT_NANOS = 2_000_000_000;

  private record Row(SortedMap<Long, Long> nanos, long heardAt) {}

  private final LongSupplier self;
  private final LongPredicate isReachable;
  private final BooleanSupplier isSupported;
  private final Consumer<GroupMessage> toOthers;
  private final Map<Long, Row> rows = new TreeMap<>();
  private SortedMap<Long, Long> own = new TreeMap<>();

  /// The longest round trip in the table.
  private long longest;

  private long reportAt = Long.MIN_VALUE;

  /// @param isSupported whether all nodes support [io.quorate.base.FeatureLevel#DISTANCES]
  public Distances(
      LongSupplier self,
      LongPredicate isReachable,
      BooleanSupplier isSupported,
      Consumer<GroupMessage> toOthers) {
    this.self = self;
    this.isReachable = isReachable;
    this.isSupported = isSupported;
    this.toOthers = toOthers;
  }

  public static boolean isFar(long roundTrip) {
    return roundTrip > FAR_NANOS;
  }

  /// Whether a leader or a call should move, because one round trip is clearly the longer one.
  public static boolean isMuchFarther(long roundTrip, long than) {
    return roundTrip > than + than / 2 + NOISE_NANOS;
  }

  /// When a small request may follow one that is still under way; `Long.MAX_VALUE` if it should
  /// wait for the answer, and collect more work meanwhile.
  public static long followsAt(long lastSentAt, long roundTrip) {
    return roundTrip <= PIPELINED_NANOS
        ? Long.MAX_VALUE
        : lastSentAt + Math.max(PIPELINED_NANOS / 2, roundTrip / MAX_PER_ROUND_TRIP);
  }

  /// Takes this node's present round trips, by node.
  public void onMeasured(long now, SortedMap<Long, Long> measured) {
    own = measured;
    rows.values().removeIf(row -> now - row.heardAt > 4 * REPORT_NANOS);
    longest = longestOf(own);
    if (isFar(longest) && now >= reportAt) {
      reportAt = now + REPORT_NANOS;
      toOthers.accept(new GroupMessage.RoundTrips(own));
    }
    rows.values().forEach(row -> longest = Math.max(longest, longestOf(row.nanos)));
  }

  private static long longestOf(SortedMap<Long, Long> row) {
    return row.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  public void onRow(long now, long node, SortedMap<Long, Long> nanos) {
    rows.put(node, new Row(nanos, now));
  }

  /// Whether all nodes understand the messages that came with this table.
  public boolean isSupported() {
    return isSupported.getAsBoolean();
  }

  /// Whether any two nodes are far apart. False while a node of an earlier version is a member,
  /// because it reports no distances.
  public boolean hasFar() {
    return isFar(longest) && isSupported();
  }

  /// The round trip from this node to another one.
  public long to(long node) {
    return own.getOrDefault(node, 0L);
  }

  public long between(long one, long other) {
    if (one == self.getAsLong() || other == self.getAsLong()) {
      return to(one == self.getAsLong() ? other : one);
    }
    var row = rows.get(one);
    var reverse = rows.get(other);
    return row != null && row.nanos.containsKey(other)
        ? row.nanos.getOrDefault(other, 0L)
        : reverse == null ? 0 : reverse.nanos.getOrDefault(one, 0L);
  }

  /// The round trip from a node to the nearest deciding quorum. A voter that is down counts as the
  /// farthest.
  public long toQuorum(long node, Era era) {
    if (longest <= PIPELINED_NANOS) {
      return 0;
    }
    return -Quorum.of(era)
        .decidedUpTo(voter -> -(isUp(voter, node) ? between(node, voter.node()) : longest));
  }

  private boolean isUp(ReplicaId voter, long asking) {
    return voter.node() == asking || isReachable.test(voter.node());
  }

  @Override
  public boolean shouldCountItself(long node, Era era) {
    return hasFar()
        && isFar(to(node))
        && era.hasVoterOn(node)
        && isFar(toQuorum(self.getAsLong(), era));
  }

  @Override
  public boolean isAmongNearest(long node, Era era) {
    return era.voters().stream()
        .filter(voter -> voter.node() != self.getAsLong() && isReachable.test(voter.node()))
        .noneMatch(voter -> isMuchFarther(to(node), to(voter.node())));
  }

  /// Whether a voter that is up is much nearer to a quorum than this one, and so a better leader.
  public boolean isRemote(long node, Era era) {
    return hasFar()
        && era.voters().stream()
            .filter(voter -> isReachable.test(voter.node()))
            .anyMatch(voter -> isMuchFarther(toQuorum(node, era), toQuorum(voter.node(), era)));
  }

  /// The time of a write that arrives at a member, without disks and processing.
  public long ofWrite(long origin, long leader, Era era) {
    long there = between(origin, leader);
    if (!era.hasVoterOn(origin)) {
      return there + toQuorum(leader, era);
    }
    // The entry goes to the leader, from there to each voter, and its acknowledgement to the
    // origin.
    long acknowledged =
        -Quorum.of(era)
            .decidedUpTo(voter ->
                -(isUp(voter, origin)
                    ? there + between(leader, voter.node()) + between(voter.node(), origin)
                    : 3 * longest));
    return Math.max(there, acknowledged / 2);
  }
}
