package io.quorate.cli.admin.status;

import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.admin.health.MissingReplicas;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.Changes;
import io.quorate.client.Finding;
import io.quorate.client.GroupStatus;
import io.quorate.client.LocalReadsStatus;
import io.quorate.client.MoveStatus;
import io.quorate.client.NodeStatus;
import io.quorate.client.Placement;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.TreeStatus;
import io.quorate.client.ZoneDistance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Asks the nodes for everything that `quorate status` shows.
final class Survey {
  private static final Placement UNKNOWN =
      new Placement(new Changes(List.of(), List.of(), 0), List.of(), List.of());

  record Row(String endpoint, NodeStatus node, NodeStatus.Replica replica) {
    boolean leads() {
      return replica.leaderNodeId() == node.nodeId();
    }
  }

  /// The state of the cluster as all nodes reported it in one survey.
  ///
  /// @param furthest the highest index that a node had decided when it was first asked
  /// @param nodeWarnings the endpoints that give each warning
  /// @param summary the summary of the cluster, which only root gets
  /// @param runningNodes the list that is shown instead of the table if the login fails for lack of
  ///   a quorum
  record View(
      List<Row> rows,
      long furthest,
      GroupHealth groups,
      List<Problem> problems,
      Map<String, List<String>> nodeWarnings,
      List<String> warnings,
      Placement placement,
      PlacementMap map,
      Optional<SummaryReport> summary,
      List<TreeStatus> trees,
      MoveReport moves,
      DistanceTable distances,
      LocalReadsReport localReads,
      Optional<Duration> sinceCheck,
      RunningNodes runningNodes) {
    private void addProblems(List<String> ofCluster) {
      ofCluster.forEach(text -> problems.add(new Problem("", text)));
    }
  }

  /// One node's answers to the survey.
  private record Answer(
      String endpoint,
      List<Row> rows,
      List<GroupStatus> groups,
      List<Problem> problems,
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

    /// The node's name; empty if the node did not report it.
    String name() {
      return rows.isEmpty() ? "" : rows.getFirst().node().name();
    }
  }

  private final ClusterOptions cluster;

  Survey(ClusterOptions cluster) {
    this.cluster = cluster;
  }

  View ask(QuorateClient client) {
    var missing = new MissingReplicas(cluster.groupName());
    var answers = new ArrayList<Answer>();
    for (int i = 0; i < client.addresses().size(); i++) {
      answers.add(ask(client.only(i), missing));
    }
    answers.sort(Comparator.comparing(Answer::name, MemberNames.ORDER));
    var rows = answers.stream().flatMap(answer -> answer.rows.stream()).toList();
    long furthest = rows.stream().mapToLong(row -> row.replica().decided()).max().orElse(0);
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
            new PlacementMap(placement, cluster::covers),
            summary(client, rows, placement),
            trees,
            new MoveReport(
                askFurthest(client, rows, node -> node.groups().moves(), List.<MoveStatus>of())
                    .stream()
                    .filter(move -> cluster.covers(move.name()))
                    .toList()),
            distances(client, rows),
            localReads(client, rows),
            sinceCheck(client, rows),
            rows.isEmpty() ? runningNodes(client, answers) : RunningNodes.NONE);
    var asked = rows.stream().map(row -> row.node().nodeId()).toList();
    for (var answer : answers) {
      answer.warnings.forEach(warning ->
          view.nodeWarnings()
              .computeIfAbsent(warning, _ -> new ArrayList<>())
              .add(answer.endpoint));
      view.groups()
          .add(firstHand(answer, asked, placement))
          .forEach(text -> view.problems().add(new Problem(answer.endpoint, text)));
      view.problems().addAll(answer.problems);
    }
    view.addProblems(missing.problems(client, !rows.isEmpty()));
    addFindings(client, view);
    return view;
  }

  /// Adds the findings of one node about the cluster. Each node has reported on itself already. An
  /// etcd and a node of the previous release do not judge, so only their alarms are listed.
  private void addFindings(QuorateClient client, View view) {
    var group = cluster.coversAll() ? "" : cluster.groupName();
    Optional<List<Finding>> findings =
        askFurthest(
            client,
            view.rows(),
            node -> Optional.of(node.groups().health(group)),
            Optional.empty());
    if (findings.isEmpty()) {
      view.addProblems(view.groups().alarms().stream().map(GroupAlarm::describe).toList());
    }
    for (var finding : findings.orElse(List.of())) {
      if (finding.isOfNode()) {
        continue;
      }
      var commands = String.join("; ", finding.commands());
      var line =
          Text.cell(
              ByteSequence.of(
                  String.join(" ", finding.what(), finding.remedy(), commands).strip()));
      if (finding.severity() == Finding.Severity.OUTAGE) {
        view.addProblems(List.of(line));
      } else {
        view.warnings().add(line);
      }
    }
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

  /// Returns the time since the last corruption check. Each node is asked, because a node that has
  /// restarted has no record of an earlier check.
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

  private LocalReadsReport localReads(QuorateClient client, List<Row> rows) {
    List<LocalReadsStatus> all =
        askFurthest(client, rows, node -> node.groups().localReads(), List.of());
    return new LocalReadsReport(all.stream().filter(each -> cluster.covers(each.group())).toList());
  }

  /// Asks a node again if it seems to lag. In a busy group, it may only seem so because it was
  /// asked before the other nodes.
  private static Row caughtUp(QuorateClient client, Row row, long furthest) {
    if (row.replica().applied() >= furthest) {
      return row;
    }
    try {
      var node = client.only(client.addresses().indexOf(row.endpoint())).status();
      return node.replicas().stream()
          .filter(replica -> replica.group().equals(row.replica().group()))
          .map(replica -> new Row(row.endpoint(), node, replica))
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

  /// Leaves out what a node says about a group of which it has no replica, if a node with a replica
  /// has answered.
  private static List<GroupStatus> firstHand(Answer answer, List<Long> asked, Placement placement) {
    var lacking =
        placement.groups().stream()
            .filter(group -> answer.rows.stream().noneMatch(row -> group.isOn(row.node().nodeId())))
            .filter(group -> asked.stream().anyMatch(group::isOn))
            .map(Placement.Group::name)
            .collect(Collectors.toSet());
    return answer.groups.stream().filter(group -> !lacking.contains(group.name())).toList();
  }

  /// Sends a question to the node that has applied the most entries, because the other nodes may
  /// not have seen recent changes. Nodes that know no leader come last, because they may be cut
  /// off.
  private static <T> T askFurthest(
      QuorateClient client, List<Row> rows, Function<QuorateClient, T> question, T otherwise) {
    var furthestFirst =
        Comparator.comparing((Row row) -> row.replica().leaderNodeId() != 0)
            .thenComparingLong(row -> row.replica().applied())
            .reversed();
    for (var row : rows.stream().sorted(furthestFirst).toList()) {
      try {
        return question.apply(client.only(client.addresses().indexOf(row.endpoint())));
      } catch (QuorateException e) {
        // The failure is ignored: the server may be an etcd, which lacks the call, or the node may
        // have just failed, and another one may answer.
      }
    }
    return otherwise;
  }

  private Answer ask(QuorateClient client, MissingReplicas missing) {
    var endpoint = client.addresses().getFirst();
    var answer = new Answer(endpoint);
    try {
      var node = client.status();
      node.replicas().forEach(replica -> answer.rows.add(new Row(endpoint, node, replica)));
      answer.warnings.addAll(client.warnings());
      client.problems().forEach(problem -> answer.problems.add(new Problem(endpoint, problem)));
      answer.groups.addAll(groups(client, node));
      node.refusals().stream()
          .distinct()
          .forEach(refusal ->
              answer.problems.add(new Problem(endpoint, "no link to another node: " + refusal)));
    } catch (QuorateException e) {
      answer.failures.add(e);
      if (!missing.excuses(client, e)) {
        answer.problems.add(Problem.of(endpoint, e));
      }
    }
    return answer;
  }

  /// Returns what a node knows about the groups that this command covers. This takes one request
  /// for any number of groups.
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
}
