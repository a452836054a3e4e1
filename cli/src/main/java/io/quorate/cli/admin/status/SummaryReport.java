package io.quorate.cli.admin.status;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.Changes;
import io.quorate.client.ClusterSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The summary of `quorate status`: nodes that are down, groups at risk, load and recent moves. It
/// uses the same wording as the console.
final class SummaryReport {
  private static final int BUSIEST = 3;
  private static final int LATEST_MOVES = 5;

  /// The maximum age of a move that the summary lists. Older moves appear only in the JSON output.
  private static final Duration RECENT = Duration.ofHours(1);

  private final ClusterSummary summary;
  private final Changes changes;
  private final Predicate<String> coversGroup;

  SummaryReport(ClusterSummary summary, Changes changes, Predicate<String> coversGroup) {
    this.summary = summary;
    this.changes = changes;
    this.coversGroup = coversGroup;
  }

  /// Returns how full a node's disk is, such as `41%`, or nothing if the size of the disk is not
  /// known.
  Optional<String> diskUsed(long nodeId) {
    return summary
        .node(nodeId)
        .filter(node -> node.diskBytes() > 0)
        .map(node -> Math.round(100 - 100.0 * node.freeBytes() / node.diskBytes()) + "%");
  }

  /// The size of a node's replicas of all groups; empty if it is not known.
  Optional<String> data(long nodeId) {
    return changes
        .node(nodeId)
        .filter(Changes.Node::isUp)
        .map(node -> Table.bytes(node.storedBytes()));
  }

  /// The lines of the summary. There is only one if the cluster is healthy and idle.
  List<String> lines() {
    var lines = new ArrayList<String>();
    var down =
        changes.nodes().stream()
            .filter(node -> !node.isUp() && node.stage() != Changes.Stage.ADDED)
            .toList();
    boolean isComplete =
        down.isEmpty()
            && summary.lackingReplica().isEmpty()
            && changes.nodes().stream()
                .noneMatch(node -> node.stage() == Changes.Stage.CATCHING_UP);
    long up = changes.nodes().stream().filter(Changes.Node::isUp).count();
    lines.add(
        "%s of %s up, %s%s"
            .formatted(
                up,
                Text.counted(changes.nodes().size(), "node"),
                Text.counted(changes.groupCount(), "group"),
                isComplete ? " with all replicas" : ""));
    down.forEach(node ->
        summary.node(node.member().nodeId()).ifPresent(state -> lines.add(describe(node, state))));
    addGroups("without a quorum: ", summary.withoutQuorum(), lines);
    addGroups("lacking a replica: ", summary.lackingReplica(), lines);
    if (!busyGroups().isEmpty()) {
      lines.add(
          busyGroups().stream()
              .limit(BUSIEST)
              .map(load -> load.group() + " " + load.callsPerSecond())
              .collect(Collectors.joining(", ", "busiest, in calls/s: ", "")));
    }
    moves().stream()
        .filter(move -> move.age().compareTo(RECENT) < 0)
        .limit(LATEST_MOVES)
        .forEach(move -> lines.add(describe(move)));
    return lines;
  }

  private void addGroups(String label, List<String> names, List<String> lines) {
    if (!covered(names).isEmpty()) {
      lines.add(label + GroupHealth.names(covered(names)));
    }
  }

  private static String describe(Changes.Node node, ClusterSummary.Node state) {
    var absence =
        state.downFor().isZero()
            ? " is down"
            : " has been down for " + Text.duration(state.downFor());
    return MemberNames.nameOrId(node.member()) + absence;
  }

  private static String describe(ClusterSummary.Move move) {
    var from = move.from().isEmpty() ? "" : " from " + String.join(", ", move.from());
    var to = move.to().isEmpty() ? "" : " to " + String.join(", ", move.to());
    return "move %s ago: %s%s%s (%s)"
        .formatted(Text.duration(move.age()), move.group(), from, to, move.cause());
  }

  private List<String> covered(List<String> names) {
    return names.stream().filter(coversGroup).toList();
  }

  private List<ClusterSummary.Load> busyGroups() {
    return summary.busyGroups().stream().filter(load -> coversGroup.test(load.group())).toList();
  }

  private List<ClusterSummary.Move> moves() {
    return summary.moves().stream().filter(move -> coversGroup.test(move.group())).toList();
  }

  JsonObject json() {
    var object = new JsonObject();
    object.add("withoutQuorum", Json.array(covered(summary.withoutQuorum()), JsonPrimitive::new));
    object.add("lackingReplica", Json.array(covered(summary.lackingReplica()), JsonPrimitive::new));
    object.add("nodes", Json.array(summary.nodes(), SummaryReport::json));
    object.add(
        "busyGroups",
        Json.array(
            busyGroups(),
            load -> Json.object("group", load.group(), "callsPerSecond", load.callsPerSecond())));
    object.add("moves", Json.array(moves(), SummaryReport::json));
    return object;
  }

  private static JsonObject json(ClusterSummary.Node node) {
    var object =
        Json.object(
            "node",
            Text.id(node.nodeId()),
            "diskBytes",
            node.diskBytes(),
            "freeBytes",
            node.freeBytes(),
            "downMillis",
            node.downFor().toMillis());
    node.deadIn().ifPresent(left -> object.addProperty("deadInMillis", left.toMillis()));
    return object;
  }

  private static JsonObject json(ClusterSummary.Move move) {
    var object =
        Json.object(
            "group",
            move.group(),
            "ageMillis",
            move.age().toMillis(),
            "reason",
            move.reason(),
            "cause",
            move.cause());
    object.add("from", Json.array(move.from(), JsonPrimitive::new));
    object.add("to", Json.array(move.to(), JsonPrimitive::new));
    return object;
  }
}
