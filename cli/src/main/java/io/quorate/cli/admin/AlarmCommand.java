package io.quorate.cli.admin;

import io.quorate.cli.admin.health.GroupAlarm;
import io.quorate.cli.admin.health.GroupHealth;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.GroupStatus;
import io.quorate.client.QuorateClient;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine.Command;

@Command(
    name = "alarm",
    description = "Lists or ends alarms. While one is raised, some requests are rejected.",
    subcommands = {AlarmCommand.ListAll.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends CommandGroup {
  private static int print(Output output, List<GroupAlarm> alarms, String none) {
    if (output.isJson()) {
      output.json(Json.object("alarms", Json.array(alarms, GroupAlarm::json)));
    } else if (alarms.isEmpty()) {
      output.line(none);
    } else {
      var table = new Table("NODE", "ALARM", "GROUP");
      alarms.forEach(
          each -> table.row(Text.id(each.alarm().nodeId()), each.alarm().type(), each.group()));
      output.table(table);
    }
    return 0;
  }

  @Command(
      name = "list",
      description = "Lists the raised alarms of all groups, or of the one that --group names.",
      exitCodeList = {"0:listed, even if there are none", "1:failed", "2:wrong usage"})
  static final class ListAll extends ClusterCommand {

    @Override
    public Integer call() {
      try (var client = cluster.connect()) {
        return print(output, GroupAlarm.raised(cluster, client), "no alarm is raised");
      }
    }
  }

  @Command(
      name = "disarm",
      description = {
        "Ends all alarms of a group, and lists them.",
        "Remove the cause first: for NOSPACE, delete keys, then run quorate compact and quorate"
            + " defrag, with the same --group."
      },
      exitCodeList = {"0:no alarm is raised in the group any more", "1:failed", "2:wrong usage"})
  static final class Disarm extends ClusterCommand {

    @Override
    public Integer call() {
      try (QuorateClient client = cluster.connect()) {
        var raised = GroupAlarm.raised(cluster, client);
        var group = raised.isEmpty() ? cluster.groupName() : meantGroup(client, raised);
        var own = raised.stream().filter(each -> each.group().equals(group)).toList();
        own.forEach(each -> client.maintenance().disarm(each.alarm()));
        int code = print(output, own, "no alarm was raised");
        if (!own.isEmpty() && !output.isJson()) {
          output.line(own.size() == 1 ? "This alarm has ended." : "These alarms have ended.");
        }
        var others = new TreeSet<String>();
        raised.forEach(each -> others.add(each.group()));
        others.remove(group);
        if (others.size() == 1) {
          output.note(
              "Group %s still has an alarm. To end it, run quorate alarm disarm --group %s."
                  .formatted(others.first(), others.first()));
        } else if (!others.isEmpty()) {
          output.note(
              "Other groups still have alarms: %s. To end them, run quorate alarm disarm --group NAME."
                  .formatted(GroupHealth.names(others)));
        }
        return code;
      }
    }

    /// Returns the group that the alarm command applies to. For a user who owns a group, `default`
    /// means that user's home group, which is the only group that the user can list.
    private String meantGroup(QuorateClient client, List<GroupAlarm> raised) {
      var named = cluster.groupName();
      if (!named.equals(GroupEntry.DEFAULT)
          || raised.stream().anyMatch(each -> each.group().equals(named))) {
        return named;
      }
      return client.groups().listSerializable().stream()
          .map(GroupStatus::name)
          .findFirst()
          .orElse(named);
    }
  }
}
