package io.quorate.cli.admin.groups;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.quorate.cli.options.ClusterCommand;
import io.quorate.cli.options.CommandGroup;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.ByteSequence;
import io.quorate.client.KeyRange;
import io.quorate.client.Query;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.core.machine.MachineStatus;
import io.quorate.server.config.UsageException;
import io.quorate.store.cluster.directory.GroupEntry;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "machine",
    description = "Shows the state machines that programs replicate in groups.",
    subcommands = MachineCommand.Status.class)
public final class MachineCommand extends CommandGroup {
  @Command(
      name = "status",
      description = {
        "Shows the type, version, position and latest snapshot of machines, and each running copy"
            + " with its host and lag.",
        "A position counts commands. A copy shows a lag once it is two seconds behind.",
        "Keep the code of an old version until the latest snapshot has a newer one."
      },
      exitCodeList = {
        "0:shown",
        "1:failed, a group did not answer, or GROUP has no machine",
        "2:wrong usage"
      })
  static final class Status extends ClusterCommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "GROUP",
        description = "The machine's group (default: the value of --group, else all groups).")
    String group = "";

    @Override
    public Integer call() throws IOException {
      if (!group.isEmpty()) {
        if (!cluster.group.isEmpty() && !cluster.group.equals(group)) {
          throw new UsageException("GROUP and --group differ: name the group once");
        }
        cluster.group = group;
      }
      var machines = new TreeMap<String, MachineStatus>();
      boolean isComplete = true;
      try (var client = cluster.connect()) {
        if (cluster.coversAll()) {
          isComplete = readAll(client, machines);
        } else {
          var name = cluster.groupName();
          machines.put(
              name,
              read(client, name)
                  .orElseThrow(
                      () -> new IOException("the group %s has no machine".formatted(name))));
        }
      }
      print(machines);
      return isComplete ? 0 : 1;
    }

    /// Adds the status of each group's machine to `machines`.
    ///
    /// @return false if a group did not answer
    private boolean readAll(QuorateClient client, Map<String, MachineStatus> machines)
        throws IOException {
      boolean isComplete = true;
      for (var each : client.groups().list()) {
        var name = each.name();
        try {
          read(client.inGroup(name), name).ifPresent(machine -> machines.put(name, machine));
        } catch (QuorateException e) {
          boolean isExpected = e.code().equals("PERMISSION_DENIED") || e.code().equals("NOT_FOUND");
          isComplete &= isExpected;
          if (e.code().equals("UNAVAILABLE") || e.code().equals("DEADLINE_EXCEEDED")) {
            output.note(
                "The group %s is left out, because it does not answer. See quorate group describe %s."
                    .formatted(name, name));
          } else if (!isExpected || !name.equals(GroupEntry.DEFAULT)) {
            output.note("The group %s is left out: %s".formatted(name, e.getMessage()));
          }
        }
      }
      return isComplete;
    }

    private static Optional<MachineStatus> read(QuorateClient client, String group)
        throws IOException {
      var head = client.get(MachineStatus.HEAD_KEY);
      if (head.isEmpty()) {
        return Optional.empty();
      }
      var copies = new TreeMap<String, String>();
      client
          .get(Query.of(KeyRange.prefix(MachineStatus.COPIES_PREFIX)))
          .keyValues()
          .forEach(copy -> copies.put(copy.key().toString(), copy.value().toString()));
      var report = client.get(MachineStatus.POSITION_KEY).map(found -> found.value().toString());
      var withoutValue = Query.of(KeyRange.single(MachineStatus.LOG_KEY)).part(Query.Part.KEYS);
      var log = client.get(withoutValue).keyValues();
      long bundles = log.isEmpty() ? 0 : log.getFirst().version();
      var machine =
          MachineStatus.decode(head.get().value().toString(), bundles, report.orElse(""), copies);
      if (machine.isEmpty()) {
        throw new IOException(
            "%s in the group %s has an unknown format: use a newer version of this command"
                .formatted(MachineStatus.HEAD_KEY, group));
      }
      return machine;
    }

    private void print(Map<String, MachineStatus> machines) {
      var array = new JsonArray();
      var table =
          new Table(
              "GROUP",
              "TYPE",
              "VERSION",
              "POSITION",
              "SNAPSHOT VERSION",
              "SNAPSHOT POSITION",
              "SNAPSHOT SIZE",
              "COPIES");
      machines.forEach((name, machine) -> {
        var snapshot = machine.snapshot();
        array.add(json(name, machine));
        table.row(
            name,
            Text.cell(ByteSequence.of(machine.type())),
            machine.version().isPresent()
                ? String.valueOf(machine.version().getAsInt())
                : snapshot.version() + " or higher",
            machine.log().commands() + (machine.log().isExact() ? "" : " or more"),
            snapshot.version(),
            snapshot.position(),
            Table.bytes(snapshot.bytes()),
            copies(machine));
      });
      if (output.isJson()) {
        output.json(Json.object("machines", array));
      } else if (machines.isEmpty()) {
        output.line("no group has a machine");
      } else {
        output.table(table);
        printCopies(machines);
      }
    }

    private void printCopies(Map<String, MachineStatus> machines) {
      var table = new Table("GROUP", "COPY", "HOST AND PROCESS", "VERSION", "POSITION", "LAG");
      machines.forEach((name, machine) -> {
        for (var copy : machine.copies()) {
          table.row(
              name,
              Text.cell(ByteSequence.of(copy.id())),
              copy.host().isEmpty() ? "unknown" : Text.cell(ByteSequence.of(copy.host())),
              copy.version(),
              orUnknown(copy.position()),
              orUnknown(machine.lagOf(copy)));
        }
      });
      if (machines.values().stream().anyMatch(machine -> !machine.copies().isEmpty())) {
        output.line("");
        output.table(table);
      }
    }

    private static String orUnknown(OptionalLong number) {
      return number.isPresent() ? Long.toString(number.getAsLong()) : "unknown";
    }

    /// Describes how many copies of the machine run each version, such as `1 of version 1, 2 of
    /// version 2`.
    private static String copies(MachineStatus machine) {
      var counts = new TreeMap<Integer, Integer>();
      machine.copies().forEach(copy -> counts.merge(copy.version(), 1, Integer::sum));
      return counts.isEmpty()
          ? "none"
          : counts.entrySet().stream()
              .map(count -> count.getValue() + " of version " + count.getKey())
              .collect(Collectors.joining(", "));
    }

    private static JsonObject json(String group, MachineStatus machine) {
      var snapshot = machine.snapshot();
      var object = Json.object("group", group, "type", machine.type());
      machine.version().ifPresent(version -> object.addProperty("version", version));
      object.addProperty("position", machine.log().commands());
      object.addProperty("positionIsExact", machine.log().isExact());
      object.add(
          "snapshot",
          Json.object(
              "version", snapshot.version(),
              "position", snapshot.position(),
              "bytes", snapshot.bytes()));
      object.add("copies", Json.array(machine.copies(), copy -> json(machine, copy)));
      return object;
    }

    private static JsonObject json(MachineStatus machine, MachineStatus.RunningCopy copy) {
      var object = Json.object("id", copy.id(), "version", copy.version(), "host", copy.host());
      copy.position().ifPresent(position -> object.addProperty("position", position));
      machine.lagOf(copy).ifPresent(lag -> object.addProperty("lag", lag));
      return object;
    }
  }
}
