package io.quorate.cli.admin.groups;

import io.quorate.api.errors.Failure;
import io.quorate.cli.admin.status.StatusCommand;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.options.ProtocolNames;
import io.quorate.cli.output.Failures;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Output;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "group",
    description = {
      "Creates, lists, changes, measures, restores, recovers or deletes groups.",
      "Each group has separate data, and its own consensus protocol. Other commands use it"
          + " with --group NAME."
    },
    subcommands = {
      GroupCommand.Create.class,
      GroupListCommand.class,
      GroupCommand.Configure.class,
      GroupCommand.Describe.class,
      GroupMeasureCommand.class,
      GroupRestoreCommand.class,
      GroupRecoverCommand.class,
      GroupCommand.Delete.class
    })
public final class GroupCommand extends CommandGroup {
  static void requireName(String name) {
    if (!GroupEntry.isName(name)) {
      throw new UsageException(
          "\"%s\" is not a valid name: %s"
              .formatted(name, Failures.withoutProgram(Failure.INVALID_GROUP_NAME.text())));
    }
  }

  private static void print(Output output, String name, String done) {
    output.result(Json.object("group", name), "%s group %s".formatted(done, name));
  }

  @Command(
      name = "create",
      description =
          "Creates a group. Without --replicas or zones for its replicas, it is on the same nodes"
              + " as default.",
      exitCodeList = {"0:created", "1:failed, or the group exists already", "2:wrong usage"})
  static final class Create extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the new group.")
    String name = "";

    @Option(
        names = "--protocol",
        paramLabel = "PROTOCOL",
        completionCandidates = ProtocolNames.class,
        description =
            "One of ${COMPLETION-CANDIDATES} (default: the protocol of the group default).")
    String protocol = "";

    @Mixin GroupSettingOptions settings = new GroupSettingOptions();

    @Override
    public Integer call() {
      requireName(name);
      var chosen = protocol.isBlank() ? "" : ProtocolNames.parse(protocol);
      var options = settings.parse();
      try (var client = cluster.connectToAllGroups()) {
        if (settings.isEmpty()) {
          client.groups().create(name, chosen);
        } else {
          client.groups().create(name, chosen, options);
        }
        print(output, name, "created");
        settings.explain(client, name, output);
        return 0;
      }
    }
  }

  @Command(
      name = "set",
      description =
          "Changes the owner, the replicas, the zones, the local reads, the quota, the rate limits"
              + " or the automatic compaction of a group.",
      exitCodeList = {"0:changed", "1:failed, or there is no such group", "2:wrong usage"})
  static final class Configure extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    @Mixin GroupSettingOptions settings = new GroupSettingOptions();

    @Override
    public Integer call() {
      requireName(name);
      if (settings.isEmpty()) {
        throw new UsageException(
            "nothing to change: give --owner, --replicas, --zones, --learner-zones, --leader-zone,"
                + " --local-reads, --quota, --max-calls, --max-write-bytes or"
                + " --auto-compaction-retention");
      }
      var options = settings.parse();
      try (var client = cluster.connectToAllGroups()) {
        client.groups().configure(name, options);
        print(output, name, "changed");
        settings.explain(client, name, output);
        settings.listInherited(cluster, name, output);
        return 0;
      } catch (QuorateException e) {
        if (settings.takesTwoSteps()) {
          output.note(
              "The options are applied in two steps, with --local-reads last. If only that step"
                  + " failed, the other options have taken effect. It is safe to repeat the"
                  + " command.");
        }
        throw e;
      }
    }
  }

  @Command(
      name = "describe",
      description =
          "Shows the replicas of a group, like quorate status --group NAME, and its limits.",
      exitCodeList = {"0:all replicas work", "1:there are problems", "2:wrong usage"})
  static final class Describe extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    @Override
    public Integer call() throws InterruptedException {
      requireName(name);
      cluster.group = name;
      int exitCode = withSameOptions(new StatusCommand()).call();
      if (!output.isJson()) {
        showLimits();
      }
      return exitCode;
    }

    private void showLimits() {
      try (var client = cluster.connect()) {
        GroupSettingOptions.limitsOf(client, name)
            .ifPresent(
                limits -> output.line(limits + " " + GroupSettingOptions.ratesOf(client, name)));
      } catch (QuorateException e) {
        output.note("To see the limits, run quorate group list.");
      }
    }
  }

  @Command(
      name = "delete",
      description =
          "Deletes a group with all its data, and with the users and roles of its tenant.",
      exitCodeList = {"0:deleted", "1:failed, or there is no such group", "2:wrong usage"})
  static final class Delete extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the group.")
    String name = "";

    @Option(
        names = "--force",
        description =
            "Delete it even if it has lost its quorum. The other groups keep each commit that"
                + " they, it or a surviving replica know. Its other unfinished transactions are"
                + " aborted, and named if a client may have got an early answer.")
    boolean isForced;

    @Override
    public Integer call() {
      requireName(name);
      try (var client = cluster.connectToAllGroups()) {
        if (isForced) {
          for (var id : client.groups().deleteByForce(name)) {
            output.note(
                "dropped transaction %s, whose outcome only the lost group knew".formatted(id));
          }
        } else {
          delete(client);
        }
        print(output, name, "deleted");
        return 0;
      }
    }

    private void delete(QuorateClient client) {
      try {
        client.groups().delete(name);
      } catch (QuorateException e) {
        if (List.of("UNAVAILABLE", "DEADLINE_EXCEEDED").contains(e.code())) {
          output.note(
              "A deletion needs the group's quorum. If that is lost for good, add --force.");
        }
        throw e;
      }
    }
  }
}
