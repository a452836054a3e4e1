package io.quorate.cli.admin.move;

import io.quorate.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "move",
    description = "Migrates from a running etcd to Quorate, without restarting its clients.",
    subcommands = {
      MoveFollowCommand.class,
      MoveCompareCommand.class,
      MoveCutOverCommand.class,
      MoveUndoCommand.class
    })
public final class MoveCommand extends CommandGroup {}
