package io.quorate.cli;

import io.quorate.cli.admin.AlarmCommand;
import io.quorate.cli.admin.DefragCommand;
import io.quorate.cli.admin.backup.BackupCommand;
import io.quorate.cli.admin.groups.GroupCommand;
import io.quorate.cli.admin.groups.MachineCommand;
import io.quorate.cli.admin.groups.ProtocolCommand;
import io.quorate.cli.admin.members.MemberCommand;
import io.quorate.cli.admin.members.MoveLeaderCommand;
import io.quorate.cli.admin.move.MoveCommand;
import io.quorate.cli.admin.snapshots.SnapshotCommand;
import io.quorate.cli.admin.status.EndpointCommand;
import io.quorate.cli.admin.status.HashKvCommand;
import io.quorate.cli.admin.status.StatusCommand;
import io.quorate.cli.admin.status.TopCommand;
import io.quorate.cli.admin.users.AuthCommand;
import io.quorate.cli.admin.users.CertsCommand;
import io.quorate.cli.admin.users.RoleCommand;
import io.quorate.cli.admin.users.UserCommand;
import io.quorate.cli.compare.CompareCommand;
import io.quorate.cli.data.CompactCommand;
import io.quorate.cli.data.DelCommand;
import io.quorate.cli.data.ElectCommand;
import io.quorate.cli.data.FeedCommand;
import io.quorate.cli.data.GetCommand;
import io.quorate.cli.data.LeaseCommand;
import io.quorate.cli.data.LockCommand;
import io.quorate.cli.data.LocksCommand;
import io.quorate.cli.data.PutCommand;
import io.quorate.cli.data.ReadVersionCommand;
import io.quorate.cli.data.TxnCommand;
import io.quorate.cli.data.WatchCommand;
import io.quorate.cli.demo.DemoCommand;
import io.quorate.cli.kubernetes.RolloutCommand;
import io.quorate.cli.lab.LabCommand;
import io.quorate.cli.local.DevCommand;
import io.quorate.cli.sim.SimCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/// The subcommands of `quorate`, and the sections in which `quorate --help` lists them.
final class Subcommands {
  /// The class of each command, by the command's name. The names are repeated here, because reading
  /// them from the annotations would take longer than many commands run.
  static final Map<String, Class<?>> BY_NAME = new LinkedHashMap<>();

  private record Section(String heading, List<String> names) {}

  private static final List<Section> SECTIONS = new ArrayList<>();

  static {
    section("Work with keys and locks");
    add("put", PutCommand.class);
    add("get", GetCommand.class);
    add("del", DelCommand.class);
    add("txn", TxnCommand.class);
    add("watch", WatchCommand.class);
    add("read-version", ReadVersionCommand.class);
    add("feed", FeedCommand.class);
    add("lease", LeaseCommand.class);
    add("lock", LockCommand.class);
    add("locks", LocksCommand.class);
    add("elect", ElectCommand.class);
    add("compact", CompactCommand.class);

    section("Operate a cluster");
    add("server", ServerCommand.class);
    add("status", StatusCommand.class);
    add("top", TopCommand.class);
    add("endpoint", EndpointCommand.class);
    add("member", MemberCommand.class);
    add("move-leader", MoveLeaderCommand.class);
    add("group", GroupCommand.class);
    add("protocol", ProtocolCommand.class);
    add("machine", MachineCommand.class);
    add("alarm", AlarmCommand.class);
    add("defrag", DefragCommand.class);
    add("hashkv", HashKvCommand.class);
    add("snapshot", SnapshotCommand.class);
    add("backup", BackupCommand.class);
    add("move", MoveCommand.class);
    add("rollout", RolloutCommand.class);

    section("Control access");
    add("certs", CertsCommand.class);
    add("user", UserCommand.class);
    add("role", RoleCommand.class);
    add("auth", AuthCommand.class);

    section("Learn and try");
    add("dev", DevCommand.class);
    add("demo", DemoCommand.class);
    add("lab", LabCommand.class);
    add("compare", CompareCommand.class);
    add("sim", SimCommand.class);

    section("About this program");
    add("version", VersionCommand.class);
    add("generate-completion", CompletionCommand.class);
  }

  private Subcommands() {}

  private static void section(String heading) {
    SECTIONS.add(new Section(heading, new ArrayList<>()));
  }

  private static void add(String name, Class<?> type) {
    BY_NAME.put(name, type);
    SECTIONS.getLast().names().add(name);
  }

  /// Renders the list of commands for the help, with a heading for each section.
  static String list(Help help) {
    var text = new StringBuilder();
    for (var section : SECTIONS) {
      var commands = new LinkedHashMap<>(help.subcommands());
      commands.keySet().retainAll(section.names());
      if (!commands.isEmpty()) {
        text.append(help.createHeading("%n%s:%n", section.heading()));
        text.append(help.commandList(commands));
      }
    }
    return text.toString();
  }
}
