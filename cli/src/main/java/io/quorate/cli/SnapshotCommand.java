package io.quorate.cli;

import picocli.CommandLine.Command;

@Command(
    name = "snapshot",
    description = "Saves, inspects and restores snapshots.",
    subcommands = {
      SnapshotSaveCommand.class,
      SnapshotStatusCommand.class,
      SnapshotRestoreCommand.class
    })
final class SnapshotCommand extends CommandGroup {}
