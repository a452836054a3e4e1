package io.quorate.cli.admin.members;

import com.google.gson.JsonObject;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.output.Table;
import io.quorate.client.Changes;
import io.quorate.client.Placement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// Describes the changes of members and replicas that are under way.
public final class ChangeReport {
  private ChangeReport() {}

  /// Returns one line for each node that is changing, and one line for each set of groups that have
  /// the same remaining steps.
  public static List<String> lines(Placement placement, Predicate<String> coversGroup) {
    var changes = placement.changes();
    var lines = new ArrayList<String>();
    for (var node : changes.nodes()) {
      if (node.stage() != Changes.Stage.MEMBER) {
        lines.add(describe(node, placement));
      }
    }
    var groups = new LinkedHashMap<String, List<String>>();
    for (var group : changes.groups()) {
      if (coversGroup.test(group.name())) {
        groups.computeIfAbsent(group.description(), _ -> new ArrayList<>()).add(group.name());
      }
    }
    groups.forEach((steps, names) ->
        lines.add(
            "%s %s: %s"
                .formatted(
                    names.size() == 1 ? "group" : "groups", GroupHealth.names(names), steps)));
    return lines;
  }

  static String describe(Changes.Node node, Placement all) {
    var name = MemberNames.describe(node.member());
    return switch (node.stage()) {
      case MEMBER -> name + " is up to date in all its groups";
      case ADDED ->
          "%s waits for an empty node at %s"
              .formatted(name, String.join(",", node.member().peerUrls()));
      case CATCHING_UP ->
          node.isUp()
              ? "%s is catching up: %s".formatted(name, progress(node, all))
              : name + " has joined, but does not answer yet";
      case LEAVING -> name + " is leaving";
    };
  }

  private static String progress(Changes.Node node, Placement all) {
    int groups = all.changes().groupCount();
    int planned =
        all.node(node.member().nodeId()).map(Placement.Node::plannedGroups).orElse(groups);
    // The total that a joining node must receive is estimated as the size of the largest node. That
    // estimate holds only if the joining node gets all groups.
    long total =
        planned < groups
            ? 0
            : all.changes().nodes().stream().mapToLong(Changes.Node::storedBytes).max().orElse(0);
    var text =
        "received %s%s, follows %s of %s groups"
            .formatted(
                Table.bytes(node.receivedBytes()),
                total > node.receivedBytes() ? " of about " + Table.bytes(total) : "",
                node.currentGroups(),
                planned);
    return node.member().isLearner() ? text : text + ", votes in " + node.votingGroups();
  }

  public static JsonObject json(Changes.Node node) {
    var object = MemberCommand.json(node.member());
    object.addProperty("version", node.version());
    object.addProperty("stage", node.stage().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    object.addProperty("up", node.isUp());
    object.addProperty("votingGroups", node.votingGroups());
    object.addProperty("currentGroups", node.currentGroups());
    object.addProperty("receivedBytes", node.receivedBytes());
    object.addProperty("storedBytes", node.storedBytes());
    return object;
  }

  public static JsonObject json(Changes.Group group) {
    var object = new JsonObject();
    object.addProperty("group", group.name());
    object.addProperty("era", group.era());
    object.addProperty("description", group.description());
    return object;
  }
}
