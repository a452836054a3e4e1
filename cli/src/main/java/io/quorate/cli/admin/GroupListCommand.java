package io.quorate.cli.admin;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.Alarm;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupStatus;
import io.quorate.client.GroupUsage;
import io.quorate.client.Member;
import io.quorate.client.QuorateClient;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = {
      "Lists all groups with their protocols, leaders, sizes, owners and limits.",
      "CALLS/S is the load at the node that answers."
    },
    exitCodeList = {"0:listed", "1:failed", "2:wrong usage"})
final class GroupListCommand extends ClusterCommand {
  @Override
  public Integer call() {
    try (var client = cluster.connectToAllGroups()) {
      var groups = client.groups().listUsage();
      if (output.isJson()) {
        output.json(Json.object("groups", Json.array(groups, GroupListCommand::json)));
      } else {
        output.table(table(groups, names(client)));
      }
      return 0;
    }
  }

  private static Table table(List<GroupUsage> groups, Map<Long, String> names) {
    var table =
        new Table(
            "GROUP",
            "PROTOCOL",
            "LEADER",
            "REVISION",
            "SIZE",
            "QUOTA",
            "HISTORY",
            "CALLS/S",
            "OWNER",
            "ALARM");
    for (var usage : groups) {
      var group = usage.status();
      table.row(
          group.name(),
          group.protocol(),
          names.getOrDefault(group.leaderNodeId(), "(none)"),
          group.revision(),
          Table.bytes(group.sizeOnDisk()),
          quota(usage),
          usage.quotaBytes() == 0 ? "?" : history(usage),
          usage.callsPerSecond(),
          Text.cell(ByteSequence.of(usage.owner())),
          alarms(group));
    }
    return table;
  }

  static String quota(GroupUsage usage) {
    if (usage.quotaBytes() > 0) {
      return Table.bytes(usage.quotaBytes());
    }
    return usage.quotaBytes() < 0 ? "none" : "?";
  }

  static String history(GroupUsage usage) {
    if (usage.retainedRevisions() > 0) {
      return usage.retainedRevisions() + " revisions";
    }
    return usage.retention().isZero()
        ? "all"
        : usage.retention().toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  private static String alarms(GroupStatus group) {
    return group.alarms().stream().map(Alarm::type).distinct().collect(Collectors.joining(" "));
  }

  private static Map<Long, String> names(QuorateClient client) {
    var names = new TreeMap<Long, String>();
    for (Member member : client.maintenance().members()) {
      names.put(member.nodeId(), member.name());
    }
    return names;
  }

  private static JsonObject json(GroupUsage usage) {
    var group = usage.status();
    var object = new JsonObject();
    object.addProperty("group", group.name());
    object.addProperty("protocol", group.protocol());
    object.addProperty("leader", Text.id(group.leaderNodeId()));
    object.addProperty("revision", group.revision());
    object.addProperty("sizeOnDisk", group.sizeOnDisk());
    object.add("alarms", Json.array(GroupAlarm.of(group).toList(), GroupAlarm::json));
    object.addProperty("owner", usage.owner());
    object.addProperty("quotaBytes", usage.quotaBytes());
    object.addProperty("retentionMillis", usage.retention().toMillis());
    object.addProperty("retentionRevisions", usage.retainedRevisions());
    object.addProperty("callsPerSecond", usage.callsPerSecond());
    return object;
  }
}
