package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.Changes;
import io.quorate.client.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Shows which groups are on which nodes: a row for each group, and a column for each node.
final class PlacementMap {
  private static final int MAX_ROWS = 30;
  private static final String LEGEND =
      "L leader, v voter, o learner, + gains a vote, - loses its vote";

  private final Placement placement;
  private final List<Placement.Group> groups;

  PlacementMap(Placement placement, Predicate<String> coversGroup) {
    this.placement = placement;
    this.groups =
        placement.groups().stream().filter(group -> coversGroup.test(group.name())).toList();
  }

  /// Returns the lines of the map of groups and nodes. There are none unless the cluster uses
  /// placement or zones.
  ///
  /// @param leaders the id of the leading node, by the name of a group
  List<String> lines(ToLongFunction<String> leaders) {
    if (groups.isEmpty()) {
      return List.of();
    }
    var table = new Table(row("GROUP", PlacementMap::name));
    if (placement.nodes().stream().anyMatch(node -> !node.zone().isEmpty())) {
      table.row((Object[]) row("(zone)", node -> Text.cell(ByteSequence.of(zone(node)))));
    }
    if (placement.changes().nodes().stream().anyMatch(node -> !state(node).isEmpty())) {
      table.row((Object[]) row("(state)", this::state));
    }
    for (var group : shown()) {
      long leader = leaders.applyAsLong(group.name());
      table.row((Object[]) row(group.name(), node -> cell(group, id(node), leader)));
    }
    table.row((Object[]) row("(all groups)", node -> "" + placement.groupsOn(id(node)).size()));
    var lines = new ArrayList<>(List.of(""));
    lines.addAll(table.lines());
    if (groups.size() > MAX_ROWS) {
      lines.add(
          "%s of %s groups are shown: see the others with --group NAME, or as JSON"
              .formatted(MAX_ROWS, groups.size()));
    }
    lines.add(LEGEND);
    return List.copyOf(lines);
  }

  /// Whether no node is down or drained, and no replica moves.
  boolean isAtRest() {
    return placement.changes().isSettled()
        && placement.changes().nodes().stream().allMatch(node -> state(node).isEmpty());
  }

  /// The groups that get a row. If not all fit, those whose replicas are moving come first.
  private List<Placement.Group> shown() {
    return groups.size() <= MAX_ROWS
        ? groups
        : groups.stream()
            .sorted(Comparator.comparing(group -> group.voters().equals(group.plannedVoters())))
            .limit(MAX_ROWS)
            .toList();
  }

  private String[] row(String head, Function<Changes.Node, String> cell) {
    var cells =
        placement.changes().nodes().stream()
            .sorted(
                Comparator.comparing(this::zone)
                    .thenComparing(PlacementMap::name, MemberNames.ORDER))
            .map(cell);
    return Stream.concat(Stream.of(head), cells).toArray(String[]::new);
  }

  private static String cell(Placement.Group group, long node, long leader) {
    boolean isPlanned = group.plannedVoters().contains(node);
    if (group.voters().contains(node)) {
      return (node == leader ? "L" : "v") + (isPlanned ? "" : "-");
    } else if (group.learners().contains(node)) {
      return isPlanned ? "o+" : "o";
    }
    return isPlanned ? "+" : ".";
  }

  private static long id(Changes.Node node) {
    return node.member().nodeId();
  }

  private static String name(Changes.Node node) {
    return MemberNames.nameOrId(node.member());
  }

  private String zone(Changes.Node node) {
    return placement.node(id(node)).map(Placement.Node::zone).orElse("");
  }

  private String state(Changes.Node node) {
    var words = new ArrayList<String>();
    if (placement.node(id(node)).filter(Placement.Node::isDrained).isPresent()) {
      words.add("drained");
    }
    if (!node.isUp()) {
      words.add("down");
    }
    return String.join(",", words);
  }

  JsonObject json() {
    var object = new JsonObject();
    object.add("nodes", Json.array(placement.nodes(), PlacementMap::json));
    object.add("groups", Json.array(groups, PlacementMap::json));
    return object;
  }

  private static JsonObject json(Placement.Node node) {
    return Json.object(
        "node",
        Text.id(node.nodeId()),
        "zone",
        node.zone(),
        "drained",
        node.isDrained(),
        "plannedGroups",
        node.plannedGroups());
  }

  private static JsonObject json(Placement.Group group) {
    var object = Json.object("group", group.name(), "replicas", group.replicas());
    object.add("voters", ids(group.voters()));
    object.add("learners", ids(group.learners()));
    object.add("plannedVoters", ids(group.plannedVoters()));
    object.add("neededZones", Json.array(group.neededZones(), JsonPrimitive::new));
    return object;
  }

  private static JsonArray ids(List<Long> nodes) {
    return Json.array(nodes, node -> new JsonPrimitive(Text.id(node)));
  }
}
