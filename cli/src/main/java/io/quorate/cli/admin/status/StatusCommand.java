package io.quorate.cli.admin.status;

import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Terminal;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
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
      "Each group with local reads gets a line with its delay and the share of reads that were"
          + " local. If its replicas are far apart, the line also suggests a delay.",
      "A line says when the last corruption check of the group ended, if a node knows that.",
      "Each tree of ZooKeeper's clients gets a line with its sessions and znodes.",
      "Each group that follows an etcd gets a line with that etcd and the lag.",
      "A node judges the cluster's health, and names the remedies. Its warnings, such as for a node"
          + " that is down or a group that nears its quota, do not change the exit code.",
      "With --group, it shows only the replicas and problems of that group."
    },
    exitCodeList = {
      "0:every endpoint answered without problems",
      "1:an endpoint did not answer or has a problem, or a group has an alarm or no leader",
      "2:wrong usage"
    })
public final class StatusCommand extends ClusterCommand {
  private static final long REFRESH_MILLIS = 1_000;

  @Option(names = "--watch", description = "Refresh every second until interrupted.")
  boolean watch;

  @Option(
      names = "--map",
      description =
          "Show the map even if all is well, and short round trips too. --group shows the map as"
              + " well. If authentication is on, only root sees the map.")
  boolean showsMap;

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connect()) {
      if (watch) {
        return watch(client);
      }
      var view = new Survey(cluster).ask(client);
      var text = new StatusText(view, cluster, showsMap);
      if (output.isJson()) {
        output.json(StatusJson.of(view, cluster));
      } else {
        text.lines().forEach(output::line);
        text.notes().forEach(output::note);
      }
      return view.problems().isEmpty() ? 0 : 1;
    }
  }

  /// Connects to each member. Without a quorum, a login with a password fails, so the members
  /// cannot be listed. The command then uses only the given or default endpoints.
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

  /// Shows the status of the cluster again and again. On a terminal, each view replaces the
  /// previous one.
  private int watch(QuorateClient client) throws InterruptedException {
    var screen = output.screen();
    while (true) {
      var view = new Survey(cluster).ask(client);
      var text = new StatusText(view, cluster, showsMap);
      if (output.isJson()) {
        output.json(StatusJson.of(view, cluster));
      } else if (Terminal.isInteractive()) {
        screen.show(text.colored());
      } else {
        text.lines().forEach(output::line);
        text.notes().forEach(output::line);
      }
      if (output.isClosed()) {
        return 0;
      }
      Thread.sleep(REFRESH_MILLIS);
    }
  }
}
