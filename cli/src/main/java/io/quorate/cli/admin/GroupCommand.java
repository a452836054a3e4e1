package io.quorate.cli.admin;

import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.Alarm;
import io.quorate.client.GroupStatus;
import io.quorate.client.Member;
import io.quorate.client.QuorateClient;
import io.quorate.server.config.UsageException;
import io.quorate.store.command.GroupEntry;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "group",
    description = {
      "Creates, lists or deletes groups.",
      "Each group has data of its own, replicated by a protocol of its own. Other commands use it"
          + " with --group NAME."
    },
    subcommands = {
      GroupCommand.Create.class,
      GroupCommand.ListAll.class,
      GroupCommand.Describe.class,
      GroupCommand.Delete.class
    })
public final class GroupCommand extends CommandGroup {
  private static void requireName(String name) {
    if (!GroupEntry.isName(name)) {
      throw new UsageException(
          "\"%s\" is not a valid name: %s".formatted(name, GroupEntry.NAME_RULE));
    }
  }

  private static void print(Output output, String name, String done) {
    output.result(Json.object("group", name), "%s group %s".formatted(done, name));
  }

  @Command(
      name = "create",
      description = "Creates a group with replicas on all nodes.",
      exitCodeList = {"0:created", "1:failed, or the group exists already", "2:wrong usage"})
  static final class Create extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the new group.")
    String name = "";

    @Option(
        names = "--protocol",
        paramLabel = "PROTOCOL",
        completionCandidates = ProtocolNames.class,
        description = "One of ${COMPLETION-CANDIDATES} (default: that of the group default).")
    String protocol = "";

    @Override
    public Integer call() {
      requireName(name);
      var chosen = protocol.isBlank() ? "" : ProtocolNames.parse(protocol);
      try (var client = cluster.connectToAllGroups()) {
        client.groups().create(name, chosen);
        print(output, name, "created");
        return 0;
      }
    }
  }

  @Command(
      name = "list",
      description = "Lists all groups with their protocols and leaders.",
      exitCodeList = {"0:listed", "1:failed", "2:wrong usage"})
  static final class ListAll extends ClusterCommand {

    @Override
    public Integer call() {
      try (var client = cluster.connectToAllGroups()) {
        var groups = client.groups().list();
        if (output.isJson()) {
          output.json(Json.object("groups", Json.array(groups, ListAll::json)));
        } else {
          var names = names(client);
          var table = new Table("GROUP", "PROTOCOL", "LEADER", "REVISION", "SIZE", "ALARM");
          for (var group : groups) {
            table.row(
                group.name(),
                group.protocol(),
                names.getOrDefault(group.leaderNodeId(), "(none)"),
                group.revision(),
                Table.bytes(group.sizeOnDisk()),
                alarms(group));
          }
          output.table(table);
        }
        return 0;
      }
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

    private static JsonObject json(GroupStatus group) {
      var object = new JsonObject();
      object.addProperty("group", group.name());
      object.addProperty("protocol", group.protocol());
      object.addProperty("leader", Text.id(group.leaderNodeId()));
      object.addProperty("revision", group.revision());
      object.addProperty("sizeOnDisk", group.sizeOnDisk());
      object.add("alarms", Json.array(GroupAlarm.of(group).toList(), GroupAlarm::json));
      return object;
    }
  }

  @Command(
      name = "describe",
      description = "Shows the replicas of a group, like quorate status --group NAME.",
      exitCodeList = {"0:all replicas work", "1:there are problems", "2:wrong usage"})
  static final class Describe extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    @Override
    public Integer call() throws InterruptedException {
      requireName(name);
      cluster.group = name;
      return withSameOptions(new StatusCommand()).call();
    }
  }

  @Command(
      name = "delete",
      description = "Deletes a group with all its data.",
      exitCodeList = {"0:deleted", "1:failed, or there is no such group", "2:wrong usage"})
  static final class Delete extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    @Option(
        names = "--force",
        description =
            "Delete it even if it has lost its quorum. Unfinished transactions that it coordinates"
                + " are aborted in the other groups, even if they were committed.")
    boolean isForced;

    @Override
    public Integer call() {
      requireName(name);
      try (var client = cluster.connectToAllGroups()) {
        if (isForced) {
          client.groups().deleteByForce(name);
        } else {
          client.groups().delete(name);
        }
        print(output, name, "deleted");
        return 0;
      }
    }
  }
}
