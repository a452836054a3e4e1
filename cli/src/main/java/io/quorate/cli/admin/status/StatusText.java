package io.quorate.cli.admin.status;

import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.admin.members.ChangeReport;
import io.quorate.cli.admin.status.Survey.View;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.node.settings.Protocols;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The output of `quorate status` for people.
///
/// @param showsMap whether the map of groups and nodes is shown even if all is well
record StatusText(View view, ClusterOptions cluster, boolean showsMap) {
  private static final String GREEN = "\u001b[32m";
  private static final String RED = "\u001b[31m";
  private static final String PLAIN = "\u001b[0m";

  /// Returns the lines of the status that go to stdout: the table of replicas, and the sections
  /// below it.
  List<String> lines() {
    return Stream.concat(tableLines().stream(), planLines().stream()).toList();
  }

  /// Returns the lines that list the cluster's warnings and problems.
  List<String> notes() {
    return Stream.concat(warningLines().stream(), Problem.lines(view.problems()).stream()).toList();
  }

  /// The lines of the table. Without any row, the heading is left out too.
  private List<String> tableLines() {
    return view.rows().isEmpty() ? List.of() : table().lines();
  }

  /// All lines for a terminal, with leaders in green and problems in red.
  List<String> colored() {
    boolean hasColor = System.getenv("NO_COLOR") == null;
    var lines = new ArrayList<String>();
    var table = tableLines();
    for (int i = 0; i < table.size(); i++) {
      boolean leads = i > 0 && view.rows().get(i - 1).leads();
      lines.add(leads && hasColor ? GREEN + table.get(i) + PLAIN : table.get(i));
    }
    lines.addAll(planLines());
    lines.addAll(warningLines());
    Problem.lines(view.problems()).forEach(each -> lines.add(hasColor ? RED + each + PLAIN : each));
    return lines;
  }

  /// Returns the lines below the table: the summary, the trees, the changes under way, the map of
  /// groups and nodes, and the distances.
  private List<String> planLines() {
    var lines = new ArrayList<>(view.runningNodes().lines());
    view.summary().ifPresent(summary -> lines.addAll(summary.lines()));
    view.sinceCheck()
        .ifPresent(time ->
            lines.add("the last corruption check ended %s ago".formatted(Text.duration(time))));
    view.trees()
        .forEach(tree ->
            lines.add(
                "tree %s: %s, %s"
                    .formatted(
                        tree.name(),
                        Text.counted(tree.sessions(), "session"),
                        Text.counted(tree.znodes(), "znode"))));
    lines.addAll(view.moves().lines());
    lines.addAll(view.localReads().lines());
    ChangeReport.lines(view.placement(), cluster::covers)
        .forEach(line -> lines.add("under way: " + line));
    var map = view.map();
    if (showsMap || !cluster.coversAll() || !map.isAtRest()) {
      lines.addAll(map.lines(view.groups()::leaderOf));
    }
    if (showsMap || view.distances().isNotable()) {
      lines.addAll(view.distances().lines());
    }
    return lines;
  }

  /// Returns the lines for all warnings. A warning that several nodes report is shown once.
  private List<String> warningLines() {
    var lines = new ArrayList<String>();
    view.nodeWarnings()
        .forEach((warning, endpoints) -> {
          boolean isOfAll = endpoints.size() > 1 && endpoints.size() == view.rows().size();
          lines.add(
              "warning: %s: %s"
                  .formatted(
                      isOfAll ? "each node reports" : GroupHealth.names(endpoints), warning));
        });
    view.warnings().forEach(warning -> lines.add("warning: " + warning));
    return lines;
  }

  private Table table() {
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
    for (var row : view.rows()) {
      long id = row.node().nodeId();
      var replica = row.replica();
      var term = Protocols.termOf(replica.protocol().split(" ", 2)[0], replica.term());
      table.row(
          row.endpoint(),
          row.node().name(),
          Text.id(id),
          replica.protocol(),
          role(replica.role(), replica.phase(), term),
          term,
          replica.applied(),
          replica.revision(),
          Table.bytes(replica.sizeOnDisk()),
          Math.max(0, view.furthest() - replica.applied()),
          row.node().version(),
          view.summary().flatMap(summary -> summary.data(id)).orElse("-"),
          view.summary().flatMap(summary -> summary.diskUsed(id)).orElse("-"));
    }
    return table;
  }

  /// Returns the text of the column ROLE. For Multi-Paxos, the description of the phase ends with a
  /// ballot, which is left out if the column TERM shows the same ballot.
  static String role(String role, String phase, String term) {
    var text = phase.isEmpty() ? role : role + ", " + phase;
    var ballot = ", ballot " + term;
    return text.endsWith(ballot) ? text.substring(0, text.length() - ballot.length()) : text;
  }
}
