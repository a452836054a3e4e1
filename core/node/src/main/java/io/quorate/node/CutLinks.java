package io.quorate.node;

import io.quorate.node.PeerHealth.State;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.Network;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// Lets a leader find out within a few heartbeats that its link to a follower is cut.
///
/// The leader alone cannot tell a cut link from a dead follower, so it needs a *witness*:
///
/// 1. A follower that finds its leader silent reports that to the other voters of `default`.
/// 2. Each of them probes the follower. If the probe returns, it passes the report on to the
///    leader.
/// 3. If the follower's host acknowledges nothing to the leader either, the link counts as cut. The
///    leader is then half connected, and [SickLeader] hands its groups over.
///
/// If a report is lost, the leader finds the missing link some seconds later, from its timeout.
final class CutLinks {
  /// A link counts as working if the other host has acknowledged its data within this time, in
  /// addition to the round trip.
  private static final long UNACKNOWLEDGED_NANOS = 80_000_000;

  /// The number of election timeouts for which a report of a cut link is valid. By then, the link
  /// has timed out or recovered.
  private static final int VALID_TIMEOUTS = 10;

  /// A leader accepts only one report of a cut link from each follower within this time. A follower
  /// that loses packets on all its links could otherwise move the leaders again and again.
  private static final long PAUSE_NANOS = 600_000_000_000L;

  private final Node<?> node;
  private final Network network;
  private final PeerLinks links;

  /// The reports of cut links that this node, as a third party, holds until its probe of the
  /// reporting follower returns. They are keyed by follower.
  private final Map<Long, Map<Long, GroupMessage.CutOff>> probed = new TreeMap<>();

  /// The last report of a cut link that this node, as a leader, has accepted from each follower.
  private final Map<Long, Accepted> accepted = new TreeMap<>();

  /// A report of a cut link that this node has accepted as a leader.
  ///
  /// @param holds false once the link has recovered
  private record Accepted(long at, boolean holds) {}

  CutLinks(Node<?> node, Network network, PeerLinks links) {
    this.node = node;
    this.network = network;
    this.links = links;
  }

  /// Reports to the other voters of `default` that this node has found the host of a leader silent.
  void onSilent(long leader) {
    var era = node.group().replica().era();
    send(
        new GroupMessage.CutOff(node.id(), leader),
        other -> other != leader && era.hasVoterOn(other));
  }

  void onReport(long from, GroupMessage.CutOff report) {
    if (from == report.follower()) {
      probed.computeIfAbsent(from, _ -> new TreeMap<>()).put(report.leader(), report);
      links.probe(from);
    } else if (report.leader() == node.id() && isStalled(report.follower())) {
      var last = accepted.get(report.follower());
      if (last == null || node.now() - last.at >= PAUSE_NANOS) {
        accepted.put(report.follower(), new Accepted(node.now(), true));
      }
      links.judge(node.now());
    }
  }

  void onProbeReturned(long from) {
    var reports = probed.remove(from);
    if (reports == null) {
      return;
    }
    reports.forEach((leader, report) -> {
      if (!node.health().of(leader).isWorseThan(State.SLOW)) {
        // This node reports its links first, because a leader hands over only to a node whose links
        // it knows.
        links.reportNow();
        send(report, other -> other == leader);
      }
    });
  }

  /// Whether a third node has confirmed that the link to `other` is cut, and the link is still
  /// stalled.
  boolean isCut(long other) {
    var report = accepted.get(other);
    return report != null
        && report.holds
        && node.now() - report.at < VALID_TIMEOUTS * node.timing().electionNanos()
        && isStalled(other);
  }

  /// Invalidates the reports of cut links that have recovered since. A link that loses packets
  /// stalls again and again, and each stall would otherwise move the leadership of the groups that
  /// the other nodes have just handed back.
  void forgetRecovered() {
    accepted.replaceAll((other, report) -> new Accepted(report.at, isCut(other)));
  }

  private boolean isStalled(long other) {
    long roundTrip = network.roundTripNanos(other);
    return roundTrip == 0 || network.unacknowledgedNanos(other) > roundTrip + UNACKNOWLEDGED_NANOS;
  }

  private void send(GroupMessage.CutOff report, LongPredicate isMeant) {
    if (!node.table().isWithheld()) {
      node.group().sendToOthers(report, isMeant);
    }
  }
}
