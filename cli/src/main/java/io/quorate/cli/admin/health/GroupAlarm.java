package io.quorate.cli.admin.health;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterOptions;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Alarm;
import io.quorate.client.GroupStatus;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.List;
import java.util.stream.Stream;

/// An alarm with the name of the group in which it is raised.
public record GroupAlarm(String group, Alarm alarm) {
  public static Stream<GroupAlarm> of(GroupStatus group) {
    return group.alarms().stream().map(each -> new GroupAlarm(group.name(), each));
  }

  /// Returns the alarms of the group that the command names, or of all groups if it names none.
  public static List<GroupAlarm> raised(ClusterOptions cluster, QuorateClient client) {
    if (cluster.coversAll()) {
      try {
        return client.groups().list().stream().flatMap(GroupAlarm::of).toList();
      } catch (QuorateException e) {
        if (!hasNoGroups(e)) {
          throw e;
        }
      }
    }
    return client.maintenance().alarms().stream()
        .map(each -> new GroupAlarm(cluster.groupName(), each))
        .toList();
  }

  /// Whether a failure shows that the server is an etcd, which counts as having only the group
  /// `default`.
  public static boolean hasNoGroups(QuorateException failure) {
    return failure.code().equals("UNIMPLEMENTED");
  }

  public String describe() {
    return "alarm %s of %s in group %s".formatted(alarm.type(), Text.id(alarm.nodeId()), group);
  }

  public JsonObject json() {
    return Json.object("node", Text.id(alarm.nodeId()), "type", alarm.type(), "group", group);
  }
}
