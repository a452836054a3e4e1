package io.quorate.services.members;

import io.quorate.api.quorate.ZoneDistances;
import io.quorate.consensus.Era;
import io.quorate.node.Group;
import io.quorate.node.Node;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.Zoning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Tells operators how far apart the zones are, and which zones of a group cannot be met.
final class ZoneReport {
  private static final long NANOS_PER_MICRO = 1_000;

  private ZoneReport() {}

  /// Why a group that has reached its plan does not meet its zone settings; empty if it meets all
  /// of them.
  ///
  /// @param replicas the number of voters that the group should have; 0 if no number is configured
  ///   for the group
  static Optional<String> unmet(ClusterPlan plan, int group, Zoning zoning, int replicas) {
    if (zoning.equals(Zoning.NONE)) {
      return Optional.empty();
    }
    var topology = plan.topology();
    var placement = plan.placement(group);
    var ofVoters = placement.voters().stream().map(topology::zoneOf).toList();
    var ofMembers = placement.members().stream().map(topology::zoneOf).toList();
    long outside = ofVoters.stream().filter(zone -> !zoning.allowsVoterIn(zone)).count();
    int wanted = Math.max(ofVoters.size(), Math.min(replicas, plan.undrainedVoters().size()));
    if (ofVoters.size() - outside < wanted && !zoning.voters().isEmpty()) {
      return Optional.of(
          "the zones of the voters (%s) have nodes for only %s of %s: add nodes there that are up and have room, or change --replicas or --zones, where * allows other zones"
              .formatted(String.join(", ", zoning.voters()), ofVoters.size() - outside, wanted));
    } else if (!zoning.leader().isEmpty() && !ofVoters.contains(zoning.leader())) {
      return Optional.of(
          "the leader zone %s has no voter: add a node there, or change --leader-zone"
              .formatted(zoning.leader()));
    }
    return zoning.learners().stream()
        .filter(zone -> !ofMembers.contains(zone))
        .findFirst()
        .map(
            "the learner zone %s has no node: add one there, or change --learner-zones"::formatted);
  }

  /// Builds the table of distances between the zones; empty if no nodes are far apart.
  ///
  /// @param group null if this node has no replica of the group in question
  static List<ZoneDistances> distances(Node<?> node, ClusterPlan plan, @Nullable Group<?> group) {
    var distances = node.distances();
    if (!distances.hasFar()) {
      return List.of();
    }
    var leader = group == null ? null : group.leadership().leader();
    var zones = nodesByZone(node, plan);
    var rows = new ArrayList<ZoneDistances>();
    zones.forEach((zone, own) -> {
      var row = ZoneDistances.newBuilder().setZone(zone);
      for (var others : zones.values()) {
        row.addRoundTripMicros(
            least(own, one -> least(others, other -> distances.between(one, other)))
                / NANOS_PER_MICRO);
      }
      if (group != null && leader != null) {
        var era = group.replica().era();
        row.setHasLeader(own.contains(leader.node()));
        row.setWriteMicros(
            least(own, from -> ofWrite(node, from, leader.node(), era)) / NANOS_PER_MICRO);
      }
      rows.add(row.build());
    });
    return List.copyOf(rows);
  }

  /// The expected latency of a write that arrives at a node. A node without a replica forwards the
  /// write to the nearest replica.
  private static long ofWrite(Node<?> node, long from, long leader, Era era) {
    var distances = node.distances();
    return era.members().stream()
        .mapToLong(
            to -> distances.between(from, to.node()) + distances.ofWrite(to.node(), leader, era))
        .min()
        .orElseThrow();
  }

  /// The nodes that are up, by zone. A node without a zone is listed under its own name.
  private static SortedMap<String, List<Long>> nodesByZone(Node<?> node, ClusterPlan plan) {
    var zones = new TreeMap<String, List<Long>>();
    for (var member : node.members().nodes().values()) {
      var zone = plan.topology().zoneOf(member.id());
      if (node.isReachable(member.id())) {
        zones
            .computeIfAbsent(zone.isEmpty() ? member.label() : zone, _ -> new ArrayList<>())
            .add(member.id());
      }
    }
    return zones;
  }

  private static long least(List<Long> nodes, LongUnaryOperator nanos) {
    return nodes.stream().mapToLong(nanos::applyAsLong).min().orElseThrow();
  }
}
