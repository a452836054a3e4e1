package io.quorate.node;

import io.quorate.consensus.Links;
import io.quorate.node.distance.Backlogs;
import io.quorate.node.distance.Distances;
import io.quorate.node.distance.Lags;
import io.quorate.node.distance.LinkLag;
import io.quorate.node.distance.SickNodes;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.Network;
import io.quorate.node.settings.NodePorts;
import java.util.Map;
import java.util.TreeMap;

/// Measures a node's links: their [Distances], [Backlogs] and [Lags].
final class PeerLinks implements Links {
  /// The number of ticks that the backlog of a link must exceed for the link to count as saturated.
  private static final int FULL_TICKS = 3;

  /// The minimum retransmission timeout of TCP. A link counts as stalled if its data stay
  /// unacknowledged for this much longer than a round trip.
  private static final long STALL_NANOS = 200_000_000;

  /// How long a link counts as lossy after it has stalled. A saturated link may stall now and then
  /// too, so [SickNodes] calls a node slow only if its links stall again within seconds.
  private static final long LOSSY_NANOS = 4_000_000_000L;

  private final Map<Long, Long> fullUntil = new TreeMap<>();
  private final Map<Long, Long> lossyUntil = new TreeMap<>();
  private final Node<?> node;
  private final Network network;
  private final long tickNanos;
  final Distances distances;
  final Backlogs backlogs;
  final Lags lags;
  final SickNodes sickNodes;
  final CutLinks cutLinks;

  PeerLinks(Node<?> node, NodePorts ports, long tickNanos) {
    this.node = node;
    this.network = ports.network();
    this.tickNanos = tickNanos;
    this.distances =
        new Distances(node::id, node::isReachable, message -> node.group().sendToOthers(message));
    this.backlogs =
        new Backlogs(
            network,
            ports.clock(),
            node.timing(),
            tickNanos,
            (to, message) -> node.group().sendToOthers(message, other -> other == to));
    this.lags = new Lags(node::id, this::report);
    this.cutLinks = new CutLinks(node, network, this);
    this.sickNodes =
        new SickNodes(
            node::id,
            lags,
            distances,
            cutLinks::isCut,
            node.timing(),
            each -> node.members().label(each),
            node::log);
  }

  /// Sends a report about this node's links to the other nodes. A node that is withheld from the
  /// cluster sends none, because any message would make the other nodes count it as up.
  private void report(GroupMessage message) {
    if (!node.table().isWithheld()) {
      node.group().sendToOthers(message);
    }
  }

  /// Starts to measure the links: once now, and then in each tick.
  void begin() {
    tick(node.now());
  }

  private void tick(long dueAt) {
    long now = node.now();
    node.after(tickNanos, () -> tick(now + tickNanos));
    var lagging = new TreeMap<Long, Long>();
    for (long other : node.members().nodes().keySet()) {
      if (other != node.id()) {
        lagging.put(other, lagOf(now, other));
        backlogs.tick(other);
      }
    }
    lags.onMeasured(now, now - dueAt, lagging);
    cutLinks.forgetRecovered();
    judge(now);
  }

  /// Updates the round-trip times, and hands over the groups that this node leads if it is too slow
  /// or too badly connected.
  void judge(long now) {
    var nodes = node.members().nodes().keySet();
    var measured = new TreeMap<Long, Long>();
    boolean isWanted = lags.hasTrouble();
    for (long other : nodes) {
      if (other != node.id()) {
        boolean isCut = cutLinks.isCut(other);
        isWanted |= isCut;
        measured.put(other, node.isReachable(other) && !isCut ? network.roundTripNanos(other) : 0);
      }
    }
    distances.onMeasured(now, measured, isWanted && !node.table().isWithheld());
    sickNodes.judge(now, nodes, nodes.stream().filter(each -> !node.isLearner(each)).toList());
    if (sickNodes.isSick()) {
      node.leaderSpread().leaveSickNode();
    }
    if (distances.hasFar()) {
      node.watchLeaders();
    }
  }

  /// The lag of the link to a node. It counts as 0 if the link is full of the cluster's own data,
  /// because another leader would fill its links too, and the hand-over would send values twice. A
  /// link that loses packets also builds up a backlog, but its lag does count. Such a lossy link is
  /// recognized by its repeated stalls, whereas the acknowledgements on a full link keep coming.
  private long lagOf(long now, long other) {
    long lag = network.lagNanos(other);
    if (backlogs.nanos(other) > FULL_TICKS * tickNanos) {
      fullUntil.put(other, now + LinkLag.MEMORY_NANOS);
    }
    if (network.seesAcknowledgements()
        && network.unacknowledgedNanos(other) > network.roundTripNanos(other) + STALL_NANOS) {
      lossyUntil.put(other, now + LOSSY_NANOS);
    }
    boolean isFull = now < fullUntil.getOrDefault(other, Long.MIN_VALUE);
    boolean isLossy = now < lossyUntil.getOrDefault(other, Long.MIN_VALUE);
    return isFull && !isLossy && network.roundTripNanos(other) > 0 ? 0 : lag;
  }

  /// Sends this node's round-trip times and delays to the other nodes now, even if they are too
  /// small to be reported otherwise.
  void reportNow() {
    if (!node.table().isWithheld()) {
      distances.report(node.now());
      lags.report(node.now());
    }
  }

  /// Sends a probe to another node, which sends it back.
  void probe(long other) {
    node.group().sendToOthers(new GroupMessage.Probe(node.now(), false), each -> each == other);
  }

  void onMessage(long from, GroupMessage.OfLinks message) {
    switch (message) {
      case GroupMessage.Probe probe -> backlogs.onProbe(from, probe);
      case GroupMessage.ProbeReturned(long sentAt) -> {
        backlogs.onReturned(from, sentAt);
        cutLinks.onProbeReturned(from);
      }
      case GroupMessage.CutOff report -> cutLinks.onReport(from, report);
      case GroupMessage.RoundTrips(var nanos) -> distances.onRow(node.now(), from, nanos);
      case GroupMessage.Delays delays -> lags.onReport(node.now(), from, delays);
    }
  }

  @Override
  public long roundTripNanos(long other) {
    return distances.to(other);
  }

  @Override
  public long backlogNanos(long other) {
    return backlogs.nanos(other) + overloadNanos(other);
  }

  /// Returns the extra time that a node gets to answer before it counts as failed. An overloaded
  /// node gets a further election timeout, because messages wait behind its other work and an
  /// election would only add to the load. If such a node dies, that is still noticed as quickly as
  /// usual, because its connections close or its host falls silent.
  long overloadNanos(long other) {
    return other != node.id() && lags.isOverloaded(other) ? node.timing().electionNanos() : 0;
  }
}
