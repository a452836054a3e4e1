package io.quorate.node.distance;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.node.messages.GroupMessage;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Tracks the *lag* of each node: how much it delays the writes that it leads, beyond the delay
/// that its [distance][Distances] explains.
///
/// Each node measures its loop, its flushes and its [links][LinkLag]. The nodes exchange these
/// figures only while one of them has a notable delay. Then the healthy nodes report too, because a
/// node without a report cannot be told from a dead one.
public final class Lags {
  /// The smallest delay that is notable. A shorter delay is not worth a change of leader.
  static final long NOTABLE_NANOS = 25_000_000;

  /// A node counts as lagging only if its lag is more than this many times the lag of another node.
  private static final int FACTOR = 4;

  /// The mean lateness of a loop above which its node counts as overloaded.
  private static final long OVERLOADED_NANOS = 10_000_000;

  private static final long REPORT_NANOS = 400_000_000;

  /// How long a node's report of its delays stays valid. The time is short enough that the report
  /// of a dead node expires before [SickNodes] would call the node slow.
  private static final long VALID_NANOS = 4_000_000_000L;

  private record Heard(GroupMessage.Delays delays, long at) {}

  private final LongSupplier self;
  private final Consumer<GroupMessage> toOthers;
  private final RecentDelays turns = new RecentDelays();
  private final RecentDelays flushes = new RecentDelays();

  /// The recent report of each node, including this one.
  private final Map<Long, Heard> reports = new TreeMap<>();

  private boolean hasToldTrouble;
  private long reportAt = Long.MIN_VALUE;

  public Lags(LongSupplier self, Consumer<GroupMessage> toOthers) {
    this.self = self;
    this.toOthers = toOthers;
  }

  /// Whether one lag is clearly worse than another.
  public static boolean isMuchWorse(long lag, long than) {
    return lag > NOTABLE_NANOS && lag > FACTOR * than;
  }

  /// Records the duration of a journal flush that has just ended.
  public void onFlush(long now, long tookNanos) {
    flushes.add(now, tookNanos);
  }

  /// Records a measurement of this node's delays, and reports it to the other nodes if that is due.
  ///
  /// @param lateNanos how late the loop has run this measurement
  /// @param links the lag of this node's links, by node
  public void onMeasured(long now, long lateNanos, SortedMap<Long, Long> links) {
    turns.add(now, lateNanos);
    var own = new GroupMessage.Delays(turns.meanNanos(now), flushes.meanNanos(now), links);
    onReport(now, self.getAsLong(), own);
    reports.values().removeIf(heard -> now - heard.at > VALID_NANOS);
    if ((hasTrouble() || hasToldTrouble) && now >= reportAt) {
      report(now);
    }
  }

  /// Sends this node's last measurement of its delays to the other nodes.
  public void report(long now) {
    var own = reportOf(self.getAsLong());
    reportAt = now + REPORT_NANOS;
    hasToldTrouble = isNotable(own);
    toOthers.accept(own);
  }

  public void onReport(long now, long node, GroupMessage.Delays delays) {
    reports.put(node, new Heard(delays, now));
  }

  /// Whether some node has a notable delay, or lacks a link to another node.
  public boolean hasTrouble() {
    return reports.values().stream().anyMatch(heard -> isNotable(heard.delays));
  }

  private static boolean isNotable(GroupMessage.Delays delays) {
    return Math.max(delays.loopNanos(), delays.flushNanos()) > NOTABLE_NANOS
        || delays.links().values().stream().anyMatch(lag -> lag > NOTABLE_NANOS);
  }

  /// Whether a node has lately reported that its loop is always late. Such a node gets little CPU
  /// time, so a garbage collection can stop it for a second.
  public boolean isOverloaded(long node) {
    return reportOf(node).loopNanos() > OVERLOADED_NANOS;
  }

  public boolean hasReported(long node) {
    return reports.containsKey(node);
  }

  private GroupMessage.Delays reportOf(long node) {
    var heard = reports.get(node);
    return heard == null ? GroupMessage.Delays.NONE : heard.delays;
  }

  /// Returns the lag that `node` would have as the leader of `era`: the delay of its own flush,
  /// plus the extra delay of a deciding quorum's acknowledgements.
  public long toQuorum(long node, Era era) {
    return reportOf(node).flushNanos()
        - Quorum.of(era).decidedUpTo(voter -> -toAcknowledgement(node, voter.node()));
  }

  /// Returns the lag that `node` would have as a leader that needs a majority of `voters`.
  long toMajority(long node, List<Long> voters) {
    return reportOf(node).flushNanos()
        + voters.stream()
            .mapToLong(voter -> toAcknowledgement(node, voter))
            .sorted()
            .skip(voters.size() / 2)
            .findFirst()
            .orElse(0);
  }

  /// Returns the extra delay, beyond what the distance explains, with which a voter's
  /// acknowledgement reaches a leader. Both nodes measure their link, and the worse result counts.
  /// That is needed because a node that gets the CPU only now and then would not notice its own
  /// delay: it sends its pings while it runs, and so gets the answers at once.
  private long toAcknowledgement(long leader, long voter) {
    if (leader == voter) {
      return 0;
    }
    return Math.max(ofLink(leader, voter), ofLink(voter, leader)) + reportOf(voter).flushNanos();
  }

  /// Returns the lag of the link from one node to another. It is at least the lateness of the loop
  /// of the node `from`, because a late loop delays all links of its node. The pings alone may miss
  /// that for seconds, because they are sent rarely until one of them is late.
  private long ofLink(long from, long to) {
    var report = reportOf(from);
    return Math.max(report.loopNanos(), report.links().getOrDefault(to, 0L));
  }

  /// The likely cause of a node's lag. The loop is checked first, because a slow loop also sees its
  /// flushes end late.
  SickNodes.Cause causeOf(long node, long lag) {
    var report = reportOf(node);
    if (FACTOR * report.loopNanos() >= lag) {
      return SickNodes.Cause.CPU;
    }
    return 2 * report.flushNanos() >= lag ? SickNodes.Cause.DISK : SickNodes.Cause.NETWORK;
  }
}
