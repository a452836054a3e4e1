package io.quorate.services.placement;

import io.quorate.services.placement.Reason.Kind;
import io.quorate.store.cluster.directory.ClusterPlan;
import io.quorate.store.cluster.directory.GroupDirectory;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the move of one replica that improves a group which needs no repair:
///
/// 1. It brings a voter into the zones that the group names.
/// 2. It spreads the group better over the zones.
/// 3. It evens out the [shares][Disks] of two nodes that differ by a tenth.
/// 4. It evens out two nodes that differ by two replicas, unless that makes the target's disk much
///    fuller than another.
///
/// The moves eventually end, for three reasons. No move undoes a move of kind 1 or 2. Moves of
/// kinds 3 and 4 lower a sum of squares. A move of kind 4 never triggers one of kind 3, because it
/// keeps the shares within half of the difference at which kind 3 begins.
///
/// The loads and disks must not count the group in question.
record Balance(NodeLoads loads, Disks disks, GroupDirectory directory) {
  /// The difference between the disk shares of two nodes (see [Disks]) at which a replica begins to
  /// move.
  private static final double UNEVEN = 0.1;

  record Swap(long from, long to) {}

  boolean isUneven() {
    var shares =
        loads.eligible().stream()
            .filter(disks::isKnown)
            .mapToDouble(node -> disks.shareOf(node, 0))
            .summaryStatistics();
    return shares.getMax() - shares.getMin() > UNEVEN;
  }

  Optional<Swap> find(Kind kind, int group, Set<Long> voters) {
    Comparator<Long> byShare = Comparator.comparingDouble(node -> disks.shareOf(node, 0));
    var order = kind == Kind.SPACE ? byShare : loads.byCrowding(voters);
    for (long from : voters.stream().sorted(order.reversed()).toList()) {
      var staying = without(voters, from);
      var to =
          loads.eligible().stream()
              .filter(node -> !voters.contains(node) && improves(kind, group, staying, from, node))
              .filter(node -> disks.fits(group, node))
              .filter(node -> loads.admits(group, directory.zoningOf(group), node))
              .min(kind == Kind.SPACE ? byShare : loads.byCrowding(staying));
      if (to.isPresent()) {
        return Optional.of(new Swap(from, to.get()));
      }
    }
    return Optional.empty();
  }

  private boolean improves(Kind kind, int group, Set<Long> staying, long from, long to) {
    int fitGain = fitGain(group, staying, from, to);
    if (fitGain != 0 || kind == Kind.OWN_ZONES) {
      return fitGain > 0 && kind == Kind.OWN_ZONES;
    }
    return switch (kind) {
      case SPACE -> isFuller(group, from, to, UNEVEN) && zoneGain(staying, from, to) == 0;
      case COUNT ->
          hasMore(group, from, to)
              && keepsDisksEven(group, from, to)
              && zoneGain(staying, from, to) == 0;
      default -> zoneGain(staying, from, to) > 0;
    };
  }

  /// Returns the reason why a move that has begun is still worth the cost of copying the replica;
  /// null if it is not. The conditions are weaker than those for starting a move, because the
  /// figures change meanwhile.
  @Nullable Reason reasonToGoOn(int group, Set<Long> voters, long from, long to) {
    int fitGain = fitGain(group, without(voters, from), from, to);
    if (fitGain != 0) {
      return fitGain > 0 ? Reason.of(Kind.OWN_ZONES) : null;
    }
    long gain = zoneGain(without(voters, from), from, to);
    if (gain != 0) {
      return gain > 0 ? Reason.of(Kind.ZONES) : null;
    } else if (isFuller(group, from, to, UNEVEN / 2)) {
      return new Reason(Kind.SPACE, from);
    }
    return hasMore(group, from, to) ? new Reason(Kind.COUNT, from) : null;
  }

  private static Set<Long> without(Set<Long> voters, long node) {
    var left = new TreeSet<>(voters);
    left.remove(node);
    return left;
  }

  private int fitGain(int group, Set<Long> staying, long from, long to) {
    var zoning = directory.zoningOf(group);
    return loads.fitOf(to, staying, zoning) - loads.fitOf(from, staying, zoning);
  }

  private long zoneGain(Set<Long> staying, long from, long to) {
    return loads.inZoneOf(from, staying) - loads.inZoneOf(to, staying);
  }

  /// Whether the source node has at least two replicas more than the target node. The counts of
  /// replicas leave out the moving group, so a difference of one between the counts is enough.
  private boolean hasMore(int group, long from, long to) {
    return group != ClusterPlan.DEFAULT_GROUP && loads.of(from) > loads.of(to);
  }

  /// Whether the disk share of the source exceeds that of the target by a margin, and moving the
  /// group would clearly lower the sum of the squares of the shares.
  private boolean isFuller(int group, long from, long to, double margin) {
    long size = disks.sizeOf(group);
    return group != ClusterPlan.DEFAULT_GROUP
        && size > 0
        && disks.isKnown(to)
        && disks.shareOf(from, (double) size) - disks.shareOf(to, 0) > margin
        && gainOf(group, from, to) > margin / 4;
  }

  /// Returns how much a move evens out two disks. The result is positive if the move lowers the sum
  /// of the squares of the disk shares, weighted by the disks' sizes.
  private double gainOf(int group, long from, long to) {
    double half = disks.sizeOf(group) / 2.0;
    return disks.shareOf(from, half) - disks.shareOf(to, half);
  }

  private boolean keepsDisksEven(int group, long from, long to) {
    double after = disks.shareOf(to, (double) disks.sizeOf(group));
    return gainOf(group, from, to) >= 0
        || loads.eligible().stream()
            .filter(disks::isKnown)
            .allMatch(node -> node == to || after - disks.shareOf(node, 0) <= UNEVEN / 2);
  }
}
