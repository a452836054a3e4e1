package io.quorate.cli.admin.health;

import io.quorate.client.GroupStatus;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Combines what each node reports about the leaders and alarms of its groups.
public final class GroupHealth {
  private static final int MAX_NAMES = 10;

  /// The status of each group by its name, as reported by the node that has applied the most
  /// entries. Other nodes may not know yet that an alarm was raised or disarmed.
  private final Map<String, GroupStatus> newest = new TreeMap<>();

  private final Set<String> leaderless = new TreeSet<>();

  /// Adds one node's report about its groups.
  ///
  /// @return the problems of this node
  public List<String> add(List<GroupStatus> groups) {
    var missing = new ArrayList<String>();
    for (var group : groups) {
      newest.merge(group.name(), group, (a, b) -> a.applied() < b.applied() ? b : a);
      if (group.leaderNodeId() == 0) {
        missing.add(group.name());
      }
    }
    leaderless.addAll(missing);
    var problems = new ArrayList<String>();
    if (missing.remove(GroupEntry.DEFAULT)) {
      problems.add("knows no leader, and cannot accept writes");
    }
    if (!missing.isEmpty()) {
      problems.add(
          "knows no leader of %s %s, and cannot accept writes there"
              .formatted(missing.size() == 1 ? "group" : "groups", names(missing)));
    }
    return problems;
  }

  /// Lists the first few names, followed by the number of names that are left out.
  public static String names(Collection<String> names) {
    var first = String.join(", ", names.stream().limit(MAX_NAMES).toList());
    int more = names.size() - MAX_NAMES;
    return more > 0 ? "%s and %s more".formatted(first, more) : first;
  }

  /// Returns the groups for which at least one node knows no leader.
  public Set<String> leaderless() {
    return leaderless;
  }

  /// The id of the node that leads a group; 0 if none is known.
  public long leaderOf(String group) {
    var status = newest.get(group);
    return status == null ? 0 : status.leaderNodeId();
  }

  public List<GroupAlarm> alarms() {
    return newest.values().stream().flatMap(GroupAlarm::of).toList();
  }
}
