package io.quorate.node;

import io.quorate.base.FeatureLevel;
import io.quorate.consensus.Links;
import io.quorate.node.distance.Backlogs;
import io.quorate.node.distance.Distances;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.peers.Network;
import io.quorate.node.settings.NodePorts;
import java.util.TreeMap;

/// Measures a node's links: their [Distances] and their [Backlogs].
final class PeerLinks implements Links {
  private final Node<?> node;
  private final Network network;
  private final long tickNanos;
  final Distances distances;
  final Backlogs backlogs;

  PeerLinks(Node<?> node, NodePorts ports, long tickNanos) {
    this.node = node;
    this.network = ports.network();
    this.tickNanos = tickNanos;
    this.distances =
        new Distances(
            node::id,
            node::isReachable,
            () -> node.allSupport(FeatureLevel.DISTANCES.number()),
            message -> node.group().sendToOthers(message));
    this.backlogs =
        new Backlogs(
            network,
            ports.clock(),
            node.timing(),
            tickNanos,
            (to, message) -> node.group().sendToOthers(message, other -> other == to));
  }

  /// Measures now and in each tick.
  void tick() {
    node.after(tickNanos, this::tick);
    var measured = new TreeMap<Long, Long>();
    for (long other : node.members().nodes().keySet()) {
      if (other != node.id()) {
        measured.put(other, node.isReachable(other) ? network.roundTripNanos(other) : 0);
        backlogs.tick(other);
      }
    }
    distances.onMeasured(node.now(), measured);
    if (distances.hasFar()) {
      node.watchLeaders();
    }
  }

  void onMessage(long from, GroupMessage.OfLinks message) {
    switch (message) {
      case GroupMessage.Probe probe -> backlogs.onProbe(from, probe);
      case GroupMessage.ProbeReturned(long sentAt) -> backlogs.onReturned(from, sentAt);
      case GroupMessage.RoundTrips(var nanos) -> distances.onRow(node.now(), from, nanos);
    }
  }

  @Override
  public long roundTripNanos(long other) {
    return distances.to(other);
  }

  /// An earlier version returns no probes.
  @Override
  public long backlogNanos(long other) {
    long nanos = backlogs.nanos(other);
    return nanos > 0 && node.supports(other, FeatureLevel.DISTANCES.number()) ? nanos : 0;
  }
}
