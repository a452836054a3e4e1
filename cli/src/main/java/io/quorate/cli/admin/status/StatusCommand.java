package io.quorate.cli.admin.status;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.admin.health.MissingReplicas;
import io.quorate.cli.admin.members.ChangeReport;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Terminal;
import io.quorate.cli.output.Text;
import io.quorate.client.Changes;
import io.quorate.client.GroupStatus;
import io.quorate.client.MoveStatus;
import io.quorate.client.NodeStatus;
import io.quorate.client.Placement;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.TreeStatus;
import io.quorate.client.ZoneDistance;
import io.quorate.node.settings.Protocols;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description = {
      "Shows the role, progress and version of each node, the changes under way, and the problems"
          + " of all groups. Asks all members unless --endpoints is given.",
      "The table is about the replicas of one group, which is default unless --group names another."
          + " Only ALL DATA and DISK USED cover all groups. SIZE is the size on disk; quorate group"
          + " list shows the size that the quota limits.",
      "ROLE is the protocol's term for the replica. A leader, a follower and an acceptor are all"
          + " voters, as quorate member list and the console call them.",
      "For root, it also shows which groups lack a replica or a quorum, which are busy, how full"
          + " each node is, and the moves of the last hour.",
      "If the cluster uses placement or zones, a map shows which groups are on which nodes. It"
          + " appears while a node is down or drained, or a change is under way.",
      "If nodes are far apart, a table shows the round trips between the zones, and what a write to"
          + " the group takes from each.",
      "A line says when the last corruption check of the group ended, if a node knows that.",
      "Each tree of ZooKeeper's clients gets a line with its sessions and znodes.",
      "Each group that follows an etcd gets a line with that etcd and the lag.",
      "Warnings, such as for certificates that expire soon, do not change the exit code.",
      "With --group, it shows only the replicas and problems of that group."
    },
    exitCodeList = {
      "0:every endpoint answered without problems",
      "1:an endpoint did not answer or has a problem, or a group has an alarm or no leader",
      "2:wrong usage"
    })
public final class StatusCommand extends ClusterCommand {
  private static final long REFRESH_MILLIS = 1_000;
  private static final String GREEN = "\u001b[32m";
  private static final String RED = "\u001b[31m";
  private static final String PLAIN = "\u001b[0m";
  private static final Placement UNKNOWN =
      new Placement(new Changes(List.of(), List.of(), 0), List.of(), List.of());

  private record Row(String endpoint, NodeStatus node, NodeStatus.Replica replica) {
    boolean leads() {
      return replica.leaderNodeId() == node.nodeId();
    }
  }

  @Option(names = "--watch", description = "Refresh every second until interrupted.")
  boolean watch;

  @Option(
      names = "--map",
      description =
          "Show the map even if all is well, and short round trips too. --group shows the map as"
              + " well. If authentication is on, only root sees the map.")
  boolean showsMap;

  /// What one node said.
  private record Answer(
      String endpoint,
      List<Row> rows,
      List<GroupStatus> groups,
      List<String> problems,
      List<String> warnings,
      List<QuorateException> failures) {
    Answer(String endpoint) {
      this(
          endpoint,
          new ArrayList<>(),
          new ArrayList<>(),
          new ArrayList<>(),
          new ArrayList<>(),
          new ArrayList<>());
    }

    /// Empty if the node did not say it.
    String name() {
      return rows.isEmpty() ? "" : rows.getFirst().node.name();
    }
  }

  /// What all nodes said at one time.
  ///
  /// @param furthest the highest index that a node had decided when it was first asked
  /// @param nodeWarnings the endpoints that give each warning
  /// @param summary only root gets it
  /// @param runningNodes replaces the table if the login needs a missing quorum
  private record View(
      List<Row> rows,
      long furthest,
      GroupHealth groups,
      List<String> problems,
      Map<String, List<String>> nodeWarnings,
      List<String> warnings,
      Placement placement,
      Optional<SummaryReport> summary,
      List<TreeStatus> trees,
      MoveReport moves,
      DistanceTable distances,
      Optional<Duration> sinceCheck,
      RunningNodes runningNodes) {}

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connect()) {
      if (watch) {
        return watch(client);
      }
      var view = ask(client);
      if (output.isJson()) {
        output.json(json(view));
      } else {
        tableLines(view).forEach(output::line);
        planLines(view).forEach(output::line);
        warningLines(view).forEach(output::note);
        ProblemLines.of(view.problems).forEach(output::note);
      }
      return view.problems.isEmpty() ? 0 : 1;
    }
  }

  /// Without a quorum, a login with a password fails, so the command cannot list the members.
  private QuorateClient connect() {
    try {
      return cluster.connectToEachNode();
    } catch (QuorateException e) {
      if (cluster.hasPassword() && Failures.mayLackQuorum(e)) {
        return cluster.connect();
      }
      throw e;
    }
  }

  /// On a terminal, each view replaces the last one.
  private int watch(QuorateClient client) throws InterruptedException {
    var screen = output.screen();
    while (true) {
      var view = ask(client);
      if (output.isJson()) {
        output.json(json(view));
      } else if (Terminal.isInteractive()) {
        screen.show(colored(view));
      } else {
        tableLines(view).forEach(output::line);
        planLines(view).forEach(output::line);
        warningLines(view).forEach(output::line);
        ProblemLines.of(view.problems).forEach(output::line);
      }
      if (output.isClosed()) {
        return 0;
      }
      Thread.sleep(REFRESH_MILLIS);
    }
  }

  /// Without any row, the table has no heading either.
  private List<String> tableLines(View view) {
    return view.rows.isEmpty() ? List.of() : table(view).lines();
  }

  /// Leaders are green, and problems are red.
  private List<String> colored(View view) {
    boolean hasColor = System.getenv("NO_COLOR") == null;
    var lines = new ArrayList<String>();
    var table = tableLines(view);
    for (int i = 0; i < table.size(); i++) {
      boolean leads = i > 0 && view.rows.get(i - 1).leads();
      lines.add(leads && hasColor ? GREEN + table.get(i) + PLAIN : table.get(i));
    }
    lines.addAll(planLines(view));
    lines.addAll(warningLines(view));
    ProblemLines.of(view.problems).forEach(each -> lines.add(hasColor ? RED + each + PLAIN : each));
    return lines;
  }

  private View ask(QuorateClient client) {
    var missing = new MissingReplicas(cluster.groupName());
    var answers = new ArrayList<Answer>();
    for (int i = 0; i < client.addresses().size(); i++) {
      answers.add(ask(client.only(i), missing));
    }
    answers.sort(Comparator.comparing(Answer::name, MemberNames.ORDER));
    var rows = answers.stream().flatMap(answer -> answer.rows.stream()).toList();
    long furthest = rows.stream().mapToLong(row -> row.replica.decided()).max().orElse(0);
    var placement = askFurthest(client, rows, node -> node.membership().placement(), UNKNOWN);
    var trees =
        askFurthest(client, rows, node -> node.groups().trees(), List.<TreeStatus>of()).stream()
            .filter(tree -> cluster.covers(tree.name()))
            .toList();
    var view =
        new View(
            rows.stream().map(row -> caughtUp(client, row, furthest)).toList(),
            furthest,
            new GroupHealth(),
            new ArrayList<>(),
            new LinkedHashMap<>(),
            new ArrayList<>(),
            placement,
            summary(client, rows, placement),
            trees,
            new MoveReport(
                askFurthest(client, rows, node -> node.groups().moves(), List.<MoveStatus>of())
                    .stream()
                    .filter(move -> cluster.covers(move.name()))
                    .toList()),
            distances(client, rows),
            sinceCheck(client, rows),
            rows.isEmpty() ? runningNodes(client, answers) : RunningNodes.NONE);
    var asked = rows.stream().map(row -> row.node.nodeId()).toList();
    for (var answer : answers) {
      answer.warnings.forEach(warning ->
          view.nodeWarnings.computeIfAbsent(warning, _ -> new ArrayList<>()).add(answer.endpoint));
      view.problems.addAll(view.groups.add(answer.endpoint, firstHand(answer, asked, placement)));
      view.problems.addAll(answer.problems);
    }
    view.problems.addAll(missing.problems(client, !rows.isEmpty()));
    view.problems.addAll(
        view.groups.describeAlarms(
            id -> nameOf(id, view.rows), trees.stream().map(TreeStatus::name).toList()));
    view.warnings.addAll(map(view).warnings());
    view.warnings.addAll(view.moves.warnings());
    view.problems.addAll(view.moves.problems());
    view.warnings.addAll(waitingGroups(client, rows, placement));
    return view;
  }

  private RunningNodes runningNodes(QuorateClient client, List<Answer> answers) {
    var failures = answers.stream().flatMap(answer -> answer.failures.stream());
    if (!cluster.hasPassword() || failures.noneMatch(Failures::mayLackQuorum)) {
      return RunningNodes.NONE;
    }
    try (var anonymous = cluster.connectWithoutPassword(client.addresses())) {
      return RunningNodes.ask(anonymous);
    }
  }

  /// Each node is asked, because one that has restarted knows no earlier check.
  private Optional<Duration> sinceCheck(QuorateClient client, List<Row> rows) {
    Function<QuorateClient, Optional<Duration>> question =
        node -> Optional.ofNullable(node.groups().timesSinceCheck().get(cluster.groupName()));
    return rows.stream()
        .flatMap(row -> askFurthest(client, List.of(row), question, Optional.empty()).stream())
        .min(Comparator.naturalOrder());
  }

  private DistanceTable distances(QuorateClient client, List<Row> rows) {
    var group = cluster.groupName();
    return new DistanceTable(
        group,
        askFurthest(
            client, rows, node -> node.membership().distances(group), List.<ZoneDistance>of()));
  }

  /// Asks a node again that seems to lag. In a busy group, it may only have been asked earlier.
  private static Row caughtUp(QuorateClient client, Row row, long furthest) {
    if (row.replica.applied() >= furthest) {
      return row;
    }
    try {
      var node = client.only(client.addresses().indexOf(row.endpoint)).status();
      return node.replicas().stream()
          .filter(replica -> replica.group().equals(row.replica.group()))
          .map(replica -> new Row(row.endpoint, node, replica))
          .findFirst()
          .orElse(row);
    } catch (QuorateException e) {
      return row;
    }
  }

  private Optional<SummaryReport> summary(
      QuorateClient client, List<Row> rows, Placement placement) {
    return placement.equals(UNKNOWN)
        ? Optional.empty()
        : askFurthest(
            client,
            rows,
            node ->
                Optional.of(
                    new SummaryReport(
                        node.membership().summary(), placement.changes(), cluster::covers)),
            Optional.empty());
  }

  /// Leaves out what a node says about groups that it lacks, if a node that has them has answered.
  private static List<GroupStatus> firstHand(Answer answer, List<Long> asked, Placement placement) {
    var lacking =
        placement.groups().stream()
            .filter(group -> answer.rows.stream().noneMatch(row -> group.isOn(row.node.nodeId())))
            .filter(group -> asked.stream().anyMatch(group::isOn))
            .map(Placement.Group::name)
            .collect(Collectors.toSet());
    return answer.groups.stream().filter(group -> !lacking.contains(group.name())).toList();
  }

  /// One line for each reason why groups wait for a move.
  private List<String> waitingGroups(QuorateClient client, List<Row> rows, Placement placement) {
    if (placement.groups().isEmpty()) {
      return List.of();
    }
    var byReason = new TreeMap<String, List<String>>();
    for (var group :
        askFurthest(
            client, rows, node -> node.membership().waitingGroups(), List.<Changes.Group>of())) {
      if (cluster.covers(group.name())) {
        byReason.computeIfAbsent(group.description(), _ -> new ArrayList<>()).add(group.name());
      }
    }
    var lines = new ArrayList<String>();
    byReason.forEach((reason, names) ->
        lines.add(
            (names.size() == 1 ? "group %s waits: %s" : "groups %s wait: %s")
                .formatted(GroupHealth.names(names), reason)));
    return lines;
  }

  /// Asks the node that has applied the most entries, because the others may miss changes.
  private static <T> T askFurthest(
      QuorateClient client, List<Row> rows, Function<QuorateClient, T> question, T otherwise) {
    var furthestFirst = Comparator.comparingLong((Row row) -> row.replica.applied()).reversed();
    for (var row : rows.stream().sorted(furthestFirst).toList()) {
      try {
        return question.apply(client.only(client.addresses().indexOf(row.endpoint)));
      } catch (QuorateException e) {
        // Nodes before version 0.3.0 lack the call. Another one may have it.
      }
    }
    return otherwise;
  }

  private PlacementMap map(View view) {
    return new PlacementMap(view.placement, cluster::covers);
  }

  /// The summary, the trees, the changes under way, the map of groups and nodes, and the distances.
  private List<String> planLines(View view) {
    var lines = new ArrayList<>(view.runningNodes.lines());
    view.summary.ifPresent(summary -> lines.addAll(summary.lines()));
    view.sinceCheck.ifPresent(
        time -> lines.add("the last corruption check ended %s ago".formatted(Text.duration(time))));
    view.trees.forEach(tree ->
        lines.add(
            "tree %s: %s, %s"
                .formatted(
                    tree.name(),
                    Text.counted(tree.sessions(), "session"),
                    Text.counted(tree.znodes(), "znode"))));
    lines.addAll(view.moves.lines());
    ChangeReport.lines(view.placement, cluster::covers)
        .forEach(line -> lines.add("under way: " + line));
    var map = map(view);
    if (showsMap || !cluster.coversAll() || !map.isAtRest()) {
      lines.addAll(map.lines(view.groups::leaderOf));
    }
    if (showsMap || view.distances.isNotable()) {
      lines.addAll(view.distances.lines());
    }
    return lines;
  }

  /// A warning of several nodes is shown once.
  private static List<String> warningLines(View view) {
    var lines = new ArrayList<String>();
    view.nodeWarnings.forEach((warning, endpoints) -> {
      boolean isOfAll = endpoints.size() > 1 && endpoints.size() == view.rows.size();
      lines.add(
          "warning: %s: %s"
              .formatted(isOfAll ? "each node reports" : GroupHealth.names(endpoints), warning));
    });
    view.warnings.forEach(warning -> lines.add("warning: " + warning));
    return lines;
  }

  private Answer ask(QuorateClient client, MissingReplicas missing) {
    var endpoint = client.addresses().getFirst();
    var answer = new Answer(endpoint);
    try {
      var node = client.status();
      node.replicas().forEach(replica -> answer.rows.add(new Row(endpoint, node, replica)));
      answer.warnings.addAll(client.warnings());
      client.problems().forEach(problem -> answer.problems.add(endpoint + ": " + problem));
      answer.groups.addAll(groups(client, node));
      node.refusals().stream()
          .distinct()
          .forEach(
              refusal -> answer.problems.add(endpoint + ": rejected by another node: " + refusal));
    } catch (QuorateException e) {
      answer.failures.add(e);
      if (!missing.excuses(client, e)) {
        answer.problems.add(ClusterOptions.problem(endpoint, e));
      }
    }
    return answer;
  }

  /// What a node knows about the groups that this command covers. One request, however many they
  /// are.
  private List<GroupStatus> groups(QuorateClient client, NodeStatus node) {
    try {
      return client.groups().listSerializable().stream()
          .filter(group -> cluster.covers(group.name()))
          .toList();
    } catch (QuorateException e) {
      if (!GroupAlarm.hasNoGroups(e)) {
        throw e;
      }
      return node.replicas().stream().map(replica -> withAlarms(client, replica)).toList();
    }
  }

  private static GroupStatus withAlarms(QuorateClient client, NodeStatus.Replica replica) {
    boolean hasLeader = replica.leaderNodeId() != 0;
    return new GroupStatus(
        replica.group(),
        replica.protocol(),
        replica.leaderNodeId(),
        replica.revision(),
        replica.sizeOnDisk(),
        replica.applied(),
        hasLeader ? client.maintenance().alarms() : List.of());
  }

  private static String nameOf(long id, List<Row> rows) {
    return rows.stream()
        .filter(row -> row.node.nodeId() == id)
        .map(row -> row.node.name())
        .findFirst()
        .orElseGet(() -> Text.id(id));
  }

  private static Table table(View view) {
    var table =
        new Table(
            "ENDPOINT",
            "NODE",
            "ID",
            "PROTOCOL",
            "ROLE",
            "TERM",
            "INDEX",
            "REVISION",
            "SIZE",
            "LAG",
            "VERSION",
            "ALL DATA",
            "DISK USED");
    for (var row : view.rows) {
      long id = row.node.nodeId();
      var replica = row.replica;
      var term = Protocols.termOf(replica.protocol().split(" ", 2)[0], replica.term());
      table.row(
          row.endpoint,
          row.node.name(),
          Text.id(id),
          replica.protocol(),
          role(replica.role(), replica.phase(), term),
          term,
          replica.applied(),
          replica.revision(),
          Table.bytes(replica.sizeOnDisk()),
          Math.max(0, view.furthest - replica.applied()),
          row.node.version(),
          view.summary.flatMap(summary -> summary.data(id)).orElse("-"),
          view.summary.flatMap(summary -> summary.diskUsed(id)).orElse("-"));
    }
    return table;
  }

  /// The phase of Multi-Paxos ends with a ballot. It is left out if the column TERM has the same.
  static String role(String role, String phase, String term) {
    var text = phase.isEmpty() ? role : role + ", " + phase;
    var ballot = ", ballot " + term;
    return text.endsWith(ballot) ? text.substring(0, text.length() - ballot.length()) : text;
  }

  private JsonObject json(View view) {
    var changing =
        view.placement.changes().groups().stream().filter(each -> cluster.covers(each.name()));
    var object = new JsonObject();
    object.add("replicas", Json.array(view.rows, StatusCommand::json));
    object.add("alarms", Json.array(view.groups.alarms(), GroupAlarm::json));
    object.add("leaderless", Json.array(view.groups.leaderless(), JsonPrimitive::new));
    object.add("members", Json.array(view.placement.changes().nodes(), ChangeReport::json));
    object.add("changes", Json.array(changing.toList(), ChangeReport::json));
    if (!view.placement.groups().isEmpty()) {
      object.add("placement", map(view).json());
    }
    if (!view.distances.zones().isEmpty()) {
      object.add("distances", view.distances.json());
    }
    view.sinceCheck.ifPresent(time -> object.addProperty("millisSinceCheck", time.toMillis()));
    if (!view.trees.isEmpty()) {
      object.add(
          "trees",
          Json.array(
              view.trees,
              tree ->
                  Json.object(
                      "group", tree.name(), "sessions", tree.sessions(), "znodes", tree.znodes())));
    }
    if (!view.moves.moves().isEmpty()) {
      object.add("following", view.moves.json());
    }
    if (!view.runningNodes.nodes().isEmpty()) {
      object.add("withoutLogin", view.runningNodes.json());
    }
    object.add("problems", Json.array(view.problems, JsonPrimitive::new));
    var warnings = new ArrayList<String>();
    view.nodeWarnings.forEach((warning, endpoints) ->
        endpoints.forEach(endpoint -> warnings.add(endpoint + ": " + warning)));
    warnings.addAll(view.warnings);
    object.add("warnings", Json.array(warnings, JsonPrimitive::new));
    view.summary.ifPresent(summary -> object.add("summary", summary.json()));
    return object;
  }

  private static JsonObject json(Row row) {
    var replica = row.replica;
    var object = new JsonObject();
    object.addProperty("endpoint", row.endpoint);
    object.addProperty("name", row.node.name());
    object.addProperty("node", Text.id(row.node.nodeId()));
    object.addProperty("cluster", Text.id(row.node.clusterId()));
    object.addProperty("version", row.node.version());
    object.addProperty("group", replica.group());
    object.addProperty("protocol", replica.protocol());
    object.addProperty("role", replica.role());
    object.addProperty("phase", replica.phase());
    object.addProperty("leader", Text.id(replica.leaderNodeId()));
    object.addProperty("term", replica.term());
    object.addProperty("decided", replica.decided());
    object.addProperty("applied", replica.applied());
    object.addProperty("revision", replica.revision());
    object.addProperty("sizeOnDisk", replica.sizeOnDisk());
    return object;
  }
}
