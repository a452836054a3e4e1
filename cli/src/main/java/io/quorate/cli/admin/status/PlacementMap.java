package io.quorate.cli.admin.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.Changes;
import io.quorate.client.Placement;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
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

  List<String> warnings() {
    var lines = new ArrayList<>(neededZones());
    lines.addAll(doubtfulZones());
    var lost = groups.stream().filter(this::lacksMajority).map(Placement.Group::name).toList();
    if (placement.groups().stream().anyMatch(group -> isDefault(group) && lacksMajority(group))) {
      // If the group default has no quorum, none of the other groups can be recovered on its own,
      // and this map may be outdated.
      lines.add(
          "too many voters of default are down: start them, or see \"A lost quorum\" in"
              + " docs/operations/recovery.md if their data are lost");
    } else if (!lost.isEmpty()) {
      lines.add(
          "too many voters are down in %s %s: start them, or see quorate group recover if their data are lost"
              .formatted(lost.size() == 1 ? "group" : "groups", GroupHealth.names(lost)));
    }
    return lines;
  }

  private static boolean isDefault(Placement.Group group) {
    return group.name().equals(GroupEntry.DEFAULT);
  }

  private boolean lacksMajority(Placement.Group group) {
    var down =
        group.voters().stream()
            .flatMap(voter -> placement.changes().node(voter).stream())
            .filter(node -> !node.isUp());
    return 2 * down.count() >= group.voters().size();
  }

  /// Returns warnings about zones that are probably mistakes in the flags of nodes.
  private List<String> doubtfulZones() {
    var lines = new ArrayList<String>();
    var zones =
        placement.nodes().stream()
            .map(Placement.Node::zone)
            .filter(zone -> !zone.isEmpty())
            .distinct()
            .sorted()
            .toList();
    var without =
        placement.changes().nodes().stream()
            .filter(
                node -> node.isUp() && node.stage() == Changes.Stage.MEMBER && zone(node).isEmpty())
            .map(PlacementMap::name)
            .toList();
    if (!zones.isEmpty() && !without.isEmpty()) {
      lines.add(
          "the nodes without --zone count as one further zone: " + GroupHealth.names(without));
    }
    var spellings = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    for (var zone : zones) {
      var other = spellings.putIfAbsent(zone, zone);
      if (other != null) {
        lines.add(
            "%s and %s count as two zones: check --zone"
                .formatted(Text.cell(ByteSequence.of(other)), Text.cell(ByteSequence.of(zone))));
      }
    }
    return lines;
  }

  /// One line for each zone whose loss would cost a group its quorum.
  private List<String> neededZones() {
    var byZone = new TreeMap<String, List<String>>();
    for (var group : groups) {
      for (var zone : group.neededZones()) {
        byZone.computeIfAbsent(zone, _ -> new ArrayList<>()).add(group.name());
      }
    }
    var lines = new ArrayList<String>();
    byZone.forEach((zone, names) ->
        lines.add(
            "%s %s would not survive the loss of zone %s"
                .formatted(
                    names.size() == 1 ? "group" : "groups",
                    GroupHealth.names(names),
                    Text.cell(ByteSequence.of(zone)))));
    return lines;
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
