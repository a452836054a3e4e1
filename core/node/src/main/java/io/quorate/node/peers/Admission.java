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

  /// Nodes that knew another disk of this node before.
  private final Set<Long> knewOtherDisk = new TreeSet<>();

  private final Set<Long> unreachable = new TreeSet<>();
  private final Map<Long, String> refusedBy = new TreeMap<>();

  /// The cause of each refusal in `refusedBy` that has named one, by node.
  private final Map<Long, Hello.Answer.Cause> excludedBy = new TreeMap<>();

  /// @param replaces whether that node knew another disk of this node before
  /// @return whether it had not welcomed this node before, or had refused it since
  boolean onWelcome(long by, boolean replaces) {
    if (replaces) {
      knewOtherDisk.add(by);
    }
    excludedBy.remove(by);
    boolean wasRefused = refusedBy.remove(by) != null;
    boolean isFirst = welcomedBy.add(by);
    return wasRefused || isFirst;
  }

  /// A node refuses this one. An earlier welcome stays valid: that node has journaled this node's
  /// disk id.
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

  /// The reason of a refusal with this cause that is still valid; null if there is none.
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

  /// The reason of one of these refusals; null unless [#isExcluded].
  public @Nullable String firstExclusion() {
    return excludedBy.keySet().stream().findFirst().map(refusedBy::get).orElse(null);
  }

  /// A node is removed, so its refusal no longer matters.
  public void forget(long node) {
    refusedBy.remove(node);
    excludedBy.remove(node);
  }

  /// The reasons for which other nodes refuse this one, or are too old for it, by node.
  public Map<Long, String> refusedBy() {
    return refusedBy;
  }

  /// A node's address refuses connections.
  public void onUnreachable(long node) {
    unreachable.add(node);
  }

  /// Whether a node has answered or is unreachable.
  public boolean hasHeardFrom(long node) {
    return welcomedBy.contains(node) || refusedBy.containsKey(node) || unreachable.contains(node);
  }

  /// Whether these nodes admit this one. Either more than half of them have welcomed it and knew no
  /// other disk of it, or all of them have welcomed it.
  public boolean isAdmittedBy(Set<Long> others) {
    long first =
        others.stream()
            .filter(each -> welcomedBy.contains(each) && !knewOtherDisk.contains(each))
            .count();
    return first > others.size() / 2 || welcomedBy.containsAll(others);
  }
}
