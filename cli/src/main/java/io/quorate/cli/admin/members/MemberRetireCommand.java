package io.quorate.cli.admin.members;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonObject;
import io.quorate.cli.admin.health.MemberNames;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.FormerMember;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "retire",
    description = {
      "Stops nodes of the old cluster for good, after --force-new-cluster. Run it against the new"
          + " cluster. Without a member, it only lists the old nodes.",
      "A retired node stops serving when it reaches the forced node's peer address again. Until"
          + " then, both clusters take writes."
    },
    exitCodeList = {"0:done", "1:failed, or no endpoint is the forced node", "2:wrong usage"})
final class MemberRetireCommand extends ClusterCommand {
  @Parameters(paramLabel = "MEMBER", description = "The name or hexadecimal ID of an old node.")
  List<String> members = List.of();

  @Override
  public Integer call() {
    try (var client = cluster.connectToEachNode()) {
      var nodes =
          retireAtForcedNode(client).stream()
              .sorted(Comparator.comparing(FormerMember::name, MemberNames.ORDER))
              .toList();
      if (output.isJson()) {
        output.json(Json.object("nodes", Json.array(nodes, MemberRetireCommand::json)));
      } else {
        var table = new Table("OLD NODE", "ID", "DISK ID", "STATE");
        nodes.forEach(
            each -> table.row(each.name(), Text.id(each.nodeId()), each.disk(), state(each)));
        output.table(table);
      }
      return 0;
    }
  }

  /// Tries each endpoint until the node that was started with `--force-new-cluster` answers. If all
  /// endpoints fail, it reports any other error in preference to "not the forced node", which is
  /// the least informative.
  private List<FormerMember> retireAtForcedNode(QuorateClient client) {
    QuorateException failure = null;
    for (int i = 0; i < client.addresses().size(); i++) {
      try {
        return client.only(i).membership().retire(members);
      } catch (QuorateException e) {
        if (e.code().equals("NOT_FOUND")) {
          throw e;
        }
        failure = failure == null || !e.code().equals("FAILED_PRECONDITION") ? e : failure;
      }
    }
    throw requireNonNull(failure);
  }

  private static String state(FormerMember node) {
    if (!node.isRetired()) {
      return "not retired";
    }
    return node.wasTold() ? "retired, and out of service" : "retired, but not notified yet";
  }

  private static JsonObject json(FormerMember node) {
    return Json.object(
        "node", Text.id(node.nodeId()),
        "name", node.name(),
        "disk", node.disk(),
        "retired", node.isRetired(),
        "told", node.wasTold());
  }
}
