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
import java.util.function.LongFunction;

/// Finds the problems of groups, by combining what each node reports about them.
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

  /// Describes each alarm and its remedy.
  ///
  /// @param nodes the names of nodes by their ids
  /// @param trees the names of the groups that are trees
  public List<String> describeAlarms(LongFunction<String> nodes, List<String> trees) {
    return alarms().stream()
        .map(each -> describe(each, nodes, trees.contains(each.group())))
        .toList();
  }

  private static String describe(GroupAlarm raised, LongFunction<String> nodes, boolean isTree) {
    var option = GroupEntry.option(raised.group());
    long node = raised.alarm().nodeId();
    var what =
        switch (raised.alarm().type()) {
          case String type when type.equals("NOSPACE") && isTree ->
              "the tree has reached its quota, and cannot grow. Delete znodes, or raise the quota"
                  + " with quorate group set. The alarm ends by itself below three quarters of the"
                  + " quota";
          case "NOSPACE" ->
              ("storage has reached its quota, and writes are refused until you run quorate alarm"
                      + " disarm%s. If the group is still at its quota, first raise that with"
                      + " quorate group set, or delete keys and run quorate compact REVISION%s. For"
                      + " the log of a machine, only a higher quota helps")
                  .formatted(option, option);
          case "CORRUPT" ->
              ("%s, and writes are refused. Stop %s, and start it with an empty data directory."
                      + " Then run quorate member replace %s and quorate alarm disarm%s")
                  .formatted(
                      difference(node, option),
                      node == 0 ? "each wrong node" : "it",
                      node == 0 ? "NAME" : nodes.apply(node),
                      option);
          default ->
              "a client has raised it, and it has no effect. Run quorate alarm disarm" + option;
        };
    return "alarm %s of %s%s: %s"
        .formatted(
            raised.alarm().type(),
            nodes.apply(node),
            raised.isOfDefault() ? "" : " in group " + raised.group(),
            what);
  }

  /// Describes the difference in data that a corruption alarm reports.
  ///
  /// @param node the node whose data differ from those of the majority; 0 if no majority of the
  ///   nodes agrees
  private static String difference(long node, String option) {
    return node == 0
        ? "the nodes hold different data (compare them with quorate hashkv%s)".formatted(option)
        : "the data of this node differ from those of the majority";
  }
}
