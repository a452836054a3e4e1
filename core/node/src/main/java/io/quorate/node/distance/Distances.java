package io.quorate.node.distance;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import io.quorate.replica.ports.Proximity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The table of round-trip times between all pairs of nodes. Every decision that depends on
/// distance uses this table.
///
/// Each node measures its own row of the table. It sends the row to the others only while some node
/// is far, or some link is late or missing, so a healthy cluster in one room sends no message for
/// this. A link that is down or has not been measured counts as the longest one.
public final class Distances implements Proximity {
  /// A round trip above this counts as far, which means that saving it is worth additional
  /// messages.
  private static final long FAR_NANOS = 2_000_000;

  /// If the round trip is longer than this threshold, a read barrier or a batch that is not full is
  /// sent without waiting for the answer to the previous one.
  private static final long PIPELINED_NANOS = 1_000_000;

  /// The maximum number of small requests that are sent within one round trip. So the interval
  /// between them grows with the round-trip time.
  private static final int MAX_PER_ROUND_TRIP = 32;

  /// The tolerance for noise when round trips are compared. The pauses of a busy host stay below
  /// it.
  private static final long NOISE_NANOS = 20_000_000;

  /// The interval at which a node sends its row of round-trip times. A received row is forgotten
  /// after four intervals.
  private static final long REPORT_NANOS = 2_000_000_000;

  private static final long VALID_NANOS = 4 * REPORT_NANOS;

  private record Row(SortedMap<Long, Long> nanos, long heardAt) {}

  private final LongSupplier self;
  private final LongPredicate isReachable;
  private final Consumer<GroupMessage> toOthers;
  private final Map<Long, Row> rows = new TreeMap<>();
  private SortedMap<Long, Long> own = new TreeMap<>();

  /// The nodes whose round-trip times were in the last report that this node sent.
  private Set<Long> reported = new TreeSet<>();

  /// The last time at which this node had a round-trip time for every other node. If it has never
  /// had them all, this is the time of the first measurement.
  private long completeAt = Long.MIN_VALUE;

  /// The longest round trip in the table.
  private long longest;

  private long reportAt = Long.MIN_VALUE;

  public Distances(LongSupplier self, LongPredicate isReachable, Consumer<GroupMessage> toOthers) {
    this.self = self;
    this.isReachable = isReachable;
    this.toOthers = toOthers;
  }

  public static boolean isFar(long roundTrip) {
    return roundTrip > FAR_NANOS;
  }

  /// Whether `roundTrip` exceeds `than` by more than the tolerance, so that a leadership or a call
  /// should move to the nearer node.
  public static boolean isMuchFarther(long roundTrip, long than) {
    return roundTrip > than + tolerance(than);
  }

  private static long tolerance(long roundTrip) {
    return roundTrip / 2 + NOISE_NANOS;
  }

  /// Returns the earliest time at which a small request, such as a read barrier or a batch that is
  /// not full, may be sent while the previous one is still unanswered. Returns `Long.MAX_VALUE` if
  /// the request should wait for the answer, and collect more work meanwhile.
  public static long followsAt(long lastSentAt, long roundTrip) {
    return roundTrip <= PIPELINED_NANOS
        ? Long.MAX_VALUE
        : lastSentAt + Math.max(PIPELINED_NANOS / 2, roundTrip / MAX_PER_ROUND_TRIP);
  }

  /// Records this node's current round-trip times, by node. The time is 0 for a link that is down
  /// or unmeasured.
  ///
  /// @param isWanted whether the other nodes need these times, even if they show no far node or
  ///   missing link
  public void onMeasured(long now, SortedMap<Long, Long> measured, boolean isWanted) {
    own = withoutMissing(measured);
    if (own.size() == measured.size() || completeAt == Long.MIN_VALUE) {
      completeAt = now;
    }
    rows.values().removeIf(row -> now - row.heardAt > VALID_NANOS);
    longest = longestOf(own);
    // A missing link is reported to the other nodes only after a while, because each link is
    // missing for a moment after a start.
    boolean isNotable = isWanted || isFar(longest) || now - completeAt > REPORT_NANOS;
    boolean isOutdated = now < reportAt + VALID_NANOS && !own.keySet().equals(reported);
    if ((isNotable && now >= reportAt) || isOutdated) {
      report(now);
    }
    rows.values().forEach(row -> longest = Math.max(longest, longestOf(row.nanos)));
  }

  /// Sends this node's row of round-trip times to the other nodes.
  public void report(long now) {
    reportAt = now + REPORT_NANOS;
    reported = own.keySet();
    toOthers.accept(new GroupMessage.RoundTrips(own));
  }

  private static SortedMap<Long, Long> withoutMissing(SortedMap<Long, Long> row) {
    var known = new TreeMap<>(row);
    known.values().removeIf(nanos -> nanos == 0);
    return known;
  }

  private static long longestOf(SortedMap<Long, Long> row) {
    return row.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }

  public void onRow(long now, long node, SortedMap<Long, Long> nanos) {
    rows.put(node, new Row(withoutMissing(nanos), now));
  }

  /// Whether any two nodes are far apart.
  public boolean hasFar() {
    return isFar(longest);
  }

  /// The round trip from this node to another one.
  public long to(long node) {
    return node == self.getAsLong() ? 0 : own.getOrDefault(node, longest);
  }

  /// Returns the round trip between two nodes: the shorter of the times that the two ends of the
  /// link have measured. All nodes thus use the same value, and no node hands a leadership to a
  /// node that would hand it back.
  public long between(long one, long other) {
    if (one == other) {
      return 0;
    } else if (!areLinked(one, other)) {
      return longest;
    }
    return Math.min(measuredBy(one, other), measuredBy(other, one));
  }

  private long measuredBy(long from, long to) {
    var row = rowOf(from);
    return row == null ? longest : row.getOrDefault(to, longest);
  }

  /// The round trips that a node has measured; null if it has not sent its row lately.
  private @Nullable Map<Long, Long> rowOf(long node) {
    var row = rows.get(node);
    return node == self.getAsLong() ? own : row == null ? null : row.nanos;
  }

  /// Whether two nodes are linked. They count as linked unless one of them has reported that it
  /// lacks its link to the other.
  private boolean areLinked(long one, long other) {
    var row = rowOf(one);
    var reverse = rowOf(other);
    return (row == null || row.containsKey(other)) && (reverse == null || reverse.containsKey(one));
  }

  private boolean hasReportedLink(long from, long to) {
    var row = rowOf(from);
    return row != null && row.containsKey(to);
  }

  /// Whether this node has no link to `node`, but reaches a third node that has reported a link to
  /// `node`.
  boolean isReachedOnlyByOthers(long node) {
    return node != self.getAsLong()
        && !own.containsKey(node)
        && own.keySet().stream().anyMatch(other -> hasReportedLink(other, node));
  }

  /// Returns how many voters a node can reach, including itself. If the node has not reported its
  /// round trips, it is assumed to reach the voters that are up.
  public long reachOf(long node, Era era) {
    return reachOf(node, era.voters());
  }

  /// Returns how many of the given members a node can reach, including itself.
  public long reachOf(long node, List<ReplicaId> members) {
    return members.stream()
        .map(ReplicaId::node)
        .filter(voter ->
            voter == node
                || ((isReachable.test(voter) || hasReportedLink(node, voter))
                    && areLinked(node, voter)))
        .count();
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
    if (!hasFar() || !era.hasVoterOn(node)) {
      return false;
    }
    long leader = self.getAsLong();
    long toQuorum = toQuorum(leader, era);
    // Counting the acknowledgements itself helps not only a node that is far from the leader. It
    // also helps a near node whose routes to the other voters are much shorter than the leader's.
    return isFar(toQuorum)
        && (isFar(to(node)) || isFar(to(node) + toQuorum - ofWrite(node, leader, era)));
  }

  @Override
  public boolean isAmongNearest(long node, Era era) {
    return era.voters().stream()
        .filter(voter -> voter.node() != self.getAsLong() && isReachable.test(voter.node()))
        .noneMatch(voter -> isMuchFarther(to(node), to(voter.node())));
  }

  /// Whether another voter that is up is much nearer to a quorum than `node`, and would therefore
  /// be a better leader.
  public boolean isRemote(long node, Era era) {
    return hasRival(node, era, best -> isMuchFarther(toQuorum(node, era), best));
  }

  /// Whether a voter's round trip to a quorum is nearly as short as the best voter's. It may be
  /// longer by only half of the tolerance that [#isRemote] allows. This stricter limit ensures that
  /// a small change of the round trips does not move the leaders away from that voter again.
  public boolean isCentral(long node, Era era) {
    return !hasRival(node, era, best -> toQuorum(node, era) > best + tolerance(best) / 2);
  }

  /// Whether a reachable voter would be a better leader than `node`, and reaches at least as many
  /// voters.
  ///
  /// @param isBetter tests the round trip from that other voter to a quorum
  private boolean hasRival(long node, Era era, LongPredicate isBetter) {
    return hasFar()
        && era.voters().stream()
            .filter(voter -> isReachable.test(voter.node()))
            .anyMatch(voter ->
                isBetter.test(toQuorum(voter.node(), era))
                    && reachOf(voter.node(), era) >= reachOf(node, era));
  }

  /// Estimates the latency of a write that a client sends to the node `origin`, without the time
  /// for disks and processing.
  public long ofWrite(long origin, long leader, Era era) {
    long there = between(origin, leader);
    if (!era.hasVoterOn(origin)) {
      return there + toQuorum(leader, era);
    }
    // The write's entry travels to the leader and from there to each voter, and each voter's
    // acknowledgement travels directly to `origin`.
    long acknowledged =
        -Quorum.of(era)
            .decidedUpTo(voter ->
                -(isUp(voter, origin)
                    ? there + between(leader, voter.node()) + between(voter.node(), origin)
                    : 3 * longest));
    return Math.max(there, acknowledged / 2);
  }
}
