package io.quorate.cli.admin.move;

import io.quorate.cli.options.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "move",
    description =
        "Moves the data and the clients of a running etcd to Quorate, without a restart of the"
            + " clients.",
    subcommands = {
      MoveFollowCommand.class,
      MoveCompareCommand.class,
      MoveCutOverCommand.class,
      MoveUndoCommand.class
    })
public final class MoveCommand extends CommandGroup {}
