package io.quorate.node.peers;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Whether the other nodes admit this one: which of them have welcomed it since its start, and
/// which refuse it and why.
public final class Admission {
  private final Set<Long> welcomedBy = new TreeSet<>();

  /// The nodes that knew this node with a different disk before they welcomed it.
  private final Set<Long> knewOtherDisk = new TreeSet<>();

  private final Set<Long> unreachable = new TreeSet<>();
  private final Map<Long, String> refusedBy = new TreeMap<>();

  /// The cause of each refusal in `refusedBy` that has named one, by node.
  private final Map<Long, Hello.Answer.Cause> excludedBy = new TreeMap<>();

  /// Records that the node `by` has welcomed this node.
  ///
  /// @param replaces whether that node knew another disk of this node before
  /// @return whether that node had not welcomed this node before, or had refused it since
  boolean onWelcome(long by, boolean replaces) {
    if (replaces) {
      knewOtherDisk.add(by);
    }
    excludedBy.remove(by);
    boolean wasRefused = refusedBy.remove(by) != null;
    boolean isFirst = welcomedBy.add(by);
    return wasRefused || isFirst;
  }

  /// Records that another node refuses this node. An earlier welcome from that node stays valid,
  /// because it has journaled this node's disk id.
  void onRefusal(long by, String reason) {
    refusedBy.put(by, reason);
  }

  void onExclusion(long by, Hello.Answer.Exclusion exclusion) {
    if (exclusion.cause() == Hello.Answer.Cause.NOT_JOINED) {
      onUnreachable(by);
    } else {
      onRefusal(by, exclusion.reason());
      excludedBy.put(by, exclusion.cause());
    }
  }

  /// Returns the reason of a current refusal that has the given cause; null if there is none.
  public @Nullable String exclusion(Hello.Answer.Cause cause) {
    for (var each : excludedBy.entrySet()) {
      if (each.getValue() == cause) {
        return refusedBy.get(each.getKey());
      }
    }
    return null;
  }

  /// Whether a running cluster refuses this node for its ids or its data directory.
  public boolean isExcluded() {
    return !excludedBy.isEmpty();
  }

  /// Returns the reason for which one of the nodes of a running cluster excludes this node; null
  /// unless [#isExcluded].
  public @Nullable String firstExclusion() {
    return excludedBy.keySet().stream().findFirst().map(refusedBy::get).orElse(null);
  }

  /// Forgets the refusal of a node that has been removed from the cluster, because it no longer
  /// matters.
  public void forget(long node) {
    refusedBy.remove(node);
    excludedBy.remove(node);
  }

  /// The reasons for which other nodes refuse this one, or are too old for it, by node.
  public Map<Long, String> refusedBy() {
    return refusedBy;
  }

  /// Records that a node's address refuses connections.
  public void onUnreachable(long node) {
    unreachable.add(node);
  }

  /// Whether a node has welcomed or refused this node, or is unreachable.
  public boolean hasHeardFrom(long node) {
    return welcomedBy.contains(node) || refusedBy.containsKey(node) || unreachable.contains(node);
  }

  /// Whether the nodes in `others` admit this node. They do if more than half of them have welcomed
  /// it and knew no other disk of it, or if all of them have welcomed it.
  public boolean isAdmittedBy(Set<Long> others) {
    long first =
        others.stream()
            .filter(each -> welcomedBy.contains(each) && !knewOtherDisk.contains(each))
            .count();
    return first > others.size() / 2 || welcomedBy.containsAll(others);
  }
}
