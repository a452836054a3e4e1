package io.quorate.server.metrics;

import io.quorate.node.Node;
import io.quorate.node.distance.SickNodes;
import io.quorate.server.net.LinkCounts;
import io.quorate.server.net.NettyNetwork;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Metrics for the traffic between nodes (etcd-P2, P3, P4, P7), and for how this node compares with
/// the other nodes.
final class LinkMetrics {
  private final NodeMetrics metrics;
  private final NettyNetwork network;
  private final String self;

  private LinkMetrics(NodeMetrics metrics, NettyNetwork network, long self) {
    this.metrics = metrics;
    this.network = network;
    this.self = Long.toHexString(self);
  }

  static void addTo(NodeMetrics metrics, NettyNetwork network, Node<?> node) {
    new LinkMetrics(metrics, network, node.id()).add();
    var sick = node.sickNodes();
    metrics
        .gauge(
            "quorate_node_lag_seconds",
            "How much this node would delay a write as its leader, beyond its distance; 0 "
                + "while no node has a notable delay.",
            () -> sick.lagNanos(node.id()) / 1e9)
        .gauges(
            "quorate_node_sick",
            "Whether this node should not lead (1 or 0), by cause: cpu, disk, network or "
                + "missing_link.",
            List.of("cause"),
            values -> {
              for (var cause : SickNodes.Cause.values()) {
                values.add(sick.has(cause) ? 1 : 0, cause.label());
              }
            });
  }

  private void add() {
    perNode(
        "etcd_network_peer_sent_bytes_total",
        "Number of bytes sent to a node.",
        "To",
        LinkCounts::sentBytes);
    perNode(
        "etcd_network_peer_received_bytes_total",
        "Number of bytes received from a node.",
        "From",
        LinkCounts::receivedBytes);
    perNode(
        "etcd_network_peer_sent_failures_total",
        "Number of dropped frames, because there was no link or its queue was full.",
        "To",
        LinkCounts::droppedCount);
    perNode(
        "etcd_network_peer_received_failures_total",
        "Number of incoming links closed because of invalid frames.",
        "From",
        LinkCounts::rejectedCount);
    metrics
        .counters(
            "etcd_network_disconnected_peers_total",
            "Number of broken links.",
            List.of("Local", "Remote"),
            values ->
                network
                    .counts()
                    .forEach((node, counts) ->
                        values.add((double) counts.brokenCount(), self, hex(node))))
        .gauges(
            "etcd_network_known_peers",
            "Known nodes, including this one.",
            List.of("Local", "Remote"),
            values -> {
              values.add(1, self, self);
              network.counts().keySet().forEach(node -> values.add(1, self, hex(node)));
            })
        .gauges(
            "etcd_network_active_peers",
            "Whether the link to a node is established (1 or 0).",
            List.of("Local", "Remote"),
            values ->
                network
                    .counts()
                    .keySet()
                    .forEach(
                        node -> values.add(network.isConnected(node) ? 1 : 0, self, hex(node))))
        .histograms(
            "etcd_network_peer_round_trip_time_seconds",
            "Round trip between the event loops of two nodes, in seconds.",
            List.of("To"),
            histograms ->
                network
                    .counts()
                    .forEach((node, counts) -> histograms.add(counts.roundTrips(), hex(node))));
  }

  private void perNode(String name, String help, String label, ToDoubleFunction<LinkCounts> value) {
    metrics.counters(
        name,
        help,
        List.of(label),
        values ->
            network
                .counts()
                .forEach((node, counts) -> values.add(value.applyAsDouble(counts), hex(node))));
  }

  private static String hex(long node) {
    return Long.toHexString(node);
  }
}
