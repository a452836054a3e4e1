package io.quorate.services.members;

import io.quorate.consensus.Era;
import io.quorate.consensus.Quorum;
import io.quorate.node.messages.NodeReport;
import io.quorate.store.cluster.directory.Placement;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes which nodes the groups can lose without losing their quorum, from one set of reports of
/// the nodes.
final class Margin {
  private final SortedMap<Long, NodeReport> reports;
  private final Set<Long> up;

  /// The nodes that are not about to stop, and whose replicas keep up with their leaders in all
  /// groups that have a quorum.
  private final Set<Long> inSync = new TreeSet<>();

  /// Evaluates the reports of the nodes against the voters of all groups.
  ///
  /// @param eras the confirmed eras of all groups
  /// @param reports the reports of the nodes that have answered, whose links therefore work in both
  ///   directions
  /// @param up the nodes that have answered, and those whose links are open in both directions but
  ///   that have not answered in time. A busy node must not count as lost, because the cluster may
  ///   depend on it
  Margin(Collection<Era> eras, SortedMap<Long, NodeReport> reports, Set<Long> up) {
    this.up = up;
    this.reports = reports;
    Map<Long, Integer> replicas = new TreeMap<>();
    eras.stream()
        .filter(era -> isQuorum(era, reports.keySet()))
        .forEach(
            era -> era.members().forEach(each -> replicas.merge(each.node(), 1, Integer::sum)));
    reports.forEach((node, report) -> {
      if (report.currentGroups() >= replicas.getOrDefault(node, 0) && !report.isStopping()) {
        inSync.add(node);
      }
    });
  }

  private static boolean isQuorum(Era era, Set<Long> nodes) {
    return Quorum.ofElectedTerms(era).suffices(voter -> nodes.contains(voter.node()));
  }

  Set<Long> up() {
    return up;
  }

  boolean isKnownToLag(long node) {
    return reports.containsKey(node) && !isInSync(node);
  }

  boolean isInSync(long node) {
    return inSync.contains(node);
  }

  /// The voters that a group cannot count on, because they are down, behind or about to stop. Two
  /// voters without a link between them are included, because they could not elect each other.
  Set<Long> unreliableVoters(Era era) {
    var voters = Placement.of(era).voters();
    var synced = voters.stream().filter(inSync::contains).toList();
    var unreliable = new TreeSet<>(voters);
    unreliable.removeIf(voter ->
        inSync.contains(voter) && synced.stream().allMatch(other -> hasLink(voter, other)));
    return unreliable;
  }

  private boolean hasLink(long from, long to) {
    var report = reports.get(from);
    return report != null && !report.missingLinks().contains(to);
  }

  /// Whether a group keeps its quorum if a node stops. The result is also true if waiting would not
  /// help: if the group has all its voters but too few to spare one, or has no quorum anyway.
  ///
  /// @param awaitsVoter whether the group lacks a voter that its era does not show
  boolean canLose(Era era, boolean awaitsVoter, long node) {
    var unreliable = unreliableVoters(era);
    var remaining = Placement.of(era).voters();
    remaining.removeAll(unreliable);
    remaining.remove(node);
    return !era.hasVoterOn(node)
        || (!awaitsVoter && unreliable.stream().allMatch(voter -> voter == node))
        || !isQuorum(era, up)
        || isQuorum(era, remaining);
  }
}
