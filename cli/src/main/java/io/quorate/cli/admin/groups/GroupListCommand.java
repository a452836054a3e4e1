package io.quorate.cli.admin.groups;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.Alarm;
import io.quorate.client.ByteSequence;
import io.quorate.client.GroupRates;
import io.quorate.client.GroupStatus;
import io.quorate.client.GroupUsage;
import io.quorate.client.GroupZones;
import io.quorate.client.Member;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = {
      "Lists all groups with their protocols, leaders, sizes, owners and limits.",
      "SIZE is what the quota limits. HISTORY is the retention, all, or what fits into the quota.",
      "CALLS/S is the load at the node that answers; quorate status"
          + " adds up all nodes. REPLICAS, ZONES, LOCAL READS and RATE LIMITS appear if a group"
          + " sets them."
    },
    exitCodeList = {"0:listed", "1:failed", "2:wrong usage"})
final class GroupListCommand extends ClusterCommand {
  private static final int REPLICAS_COLUMN = 2;

  @Override
  public Integer call() {
    try (var client = cluster.connectToAllGroups()) {
      var groups = client.groups().listUsage();
      var sizes = client.groups().sizesInUse();
      var zones = client.groups().zones();
      var delays = client.groups().localReadDelays();
      var rates = client.groups().rates();
      var fitting = client.groups().fittingHistory();
      if (output.isJson()) {
        output.json(
            Json.object(
                "groups",
                Json.array(groups, usage -> json(usage, sizes, fitting, zones, delays, rates))));
      } else {
        output.table(table(groups, sizes, fitting, zones, delays, rates, names(client)));
      }
      return 0;
    }
  }

  private static Table table(
      List<GroupUsage> groups,
      Map<String, Long> sizes,
      Set<String> fitting,
      Map<String, GroupZones> zones,
      Map<String, Duration> delays,
      Map<String, GroupRates> rates,
      Map<Long, String> names) {
    boolean showsReplicas = groups.stream().anyMatch(usage -> usage.replicas() > 0);
    var heads =
        new ArrayList<>(
            List.of(
                "GROUP",
                "PROTOCOL",
                "LEADER",
                "REVISION",
                "SIZE",
                "QUOTA",
                "HISTORY",
                "CALLS/S",
                "OWNER",
                "ALARM"));
    if (showsReplicas) {
      heads.add(REPLICAS_COLUMN, "REPLICAS");
    }
    if (!zones.isEmpty()) {
      heads.add("ZONES");
    }
    if (!delays.isEmpty()) {
      heads.add("LOCAL READS");
    }
    if (!rates.isEmpty()) {
      heads.add("RATE LIMITS");
    }
    var table = new Table(heads.toArray(String[]::new));
    for (var usage : groups) {
      var cells = new ArrayList<>(cells(usage, sizes, fitting, names));
      if (showsReplicas) {
        cells.add(REPLICAS_COLUMN, usage.replicas() == 0 ? "default" : usage.replicas());
      }
      if (!zones.isEmpty()) {
        var groupZones = zones.get(usage.status().name());
        cells.add(groupZones == null ? "" : describe(groupZones));
      }
      if (!delays.isEmpty()) {
        var delay = delays.get(usage.status().name());
        cells.add(delay == null ? "" : delay.toMillis() + " ms");
      }
      if (!rates.isEmpty()) {
        var own = rates.get(usage.status().name());
        cells.add(own == null ? "" : describe(own));
      }
      table.row(cells.toArray());
    }
    return table;
  }

  static String describe(GroupRates rates) {
    var parts = new ArrayList<String>();
    if (rates.maxCalls() > 0) {
      parts.add(Text.counted(rates.maxCalls(), "call") + "/s");
    }
    if (rates.maxWriteBytes() > 0) {
      parts.add(Table.bytes(rates.maxWriteBytes()) + "/s of writes");
    }
    return String.join(", ", parts);
  }

  private static String describe(GroupZones zones) {
    var parts = new ArrayList<String>();
    if (!zones.zones().isEmpty()) {
      parts.add("voters in " + String.join(",", zones.zones()));
    }
    if (!zones.learnerZones().isEmpty()) {
      parts.add("learners in " + String.join(",", zones.learnerZones()));
    }
    if (!zones.leaderZone().isEmpty()) {
      parts.add("leader in " + zones.leaderZone());
    }
    return String.join("; ", parts);
  }

  private static List<Object> cells(
      GroupUsage usage, Map<String, Long> sizes, Set<String> fitting, Map<Long, String> names) {
    var group = usage.status();
    boolean isKnown = group.revision() > 0; // the revision is 0 if no replica has answered
    return List.of(
        group.name(),
        group.protocol(),
        names.getOrDefault(group.leaderNodeId(), "(none)"),
        isKnown ? group.revision() : "?",
        isKnown ? Table.bytes(sizes.getOrDefault(group.name(), 0L)) : "?",
        quota(usage),
        usage.quotaBytes() == 0 ? "?" : history(usage, fitting),
        usage.callsPerSecond(),
        Text.cell(ByteSequence.of(usage.owner())),
        alarms(group));
  }

  static String quota(GroupUsage usage) {
    if (usage.quotaBytes() > 0) {
      return Table.bytes(usage.quotaBytes());
    }
    return usage.quotaBytes() < 0 ? "none" : "?";
  }

  static String history(GroupUsage usage, Set<String> fitting) {
    if (fitting.contains(usage.status().name())) {
      return "what fits";
    } else if (usage.retainedRevisions() > 0) {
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

  private static JsonObject json(
      GroupUsage usage,
      Map<String, Long> sizes,
      Set<String> fitting,
      Map<String, GroupZones> zones,
      Map<String, Duration> delays,
      Map<String, GroupRates> rates) {
    var group = usage.status();
    var object = new JsonObject();
    object.addProperty("group", group.name());
    object.addProperty("protocol", group.protocol());
    object.addProperty("leader", Text.id(group.leaderNodeId()));
    object.addProperty("revision", group.revision());
    object.addProperty("sizeOnDisk", group.sizeOnDisk());
    object.addProperty("sizeInUse", sizes.getOrDefault(group.name(), 0L));
    object.add("alarms", Json.array(GroupAlarm.of(group).toList(), GroupAlarm::json));
    object.addProperty("owner", usage.owner());
    object.addProperty("quotaBytes", usage.quotaBytes());
    object.addProperty("retentionMillis", usage.retention().toMillis());
    object.addProperty("retentionRevisions", usage.retainedRevisions());
    object.addProperty("fitsHistory", fitting.contains(group.name()));
    object.addProperty("callsPerSecond", usage.callsPerSecond());
    if (usage.replicas() > 0) {
      object.addProperty("replicas", usage.replicas());
    }
    var groupZones = zones.get(group.name());
    if (groupZones != null) {
      object.add("zones", Json.array(groupZones.zones(), JsonPrimitive::new));
      object.add("learnerZones", Json.array(groupZones.learnerZones(), JsonPrimitive::new));
      object.addProperty("leaderZone", groupZones.leaderZone());
    }
    var delay = delays.get(group.name());
    if (delay != null) {
      object.addProperty("localReadsMillis", delay.toMillis());
    }
    var own = rates.get(group.name());
    if (own != null) {
      object.addProperty("maxCalls", own.maxCalls());
      object.addProperty("maxWriteBytes", own.maxWriteBytes());
    }
    return object;
  }
}
